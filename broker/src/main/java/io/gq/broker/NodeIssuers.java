package io.gq.broker;

import io.gq.broker.config.OidcConfig;
import io.gq.broker.config.SignInConfig;
import io.gq.broker.data.IssuerKeysFile;
import io.gq.broker.metrics.BrokerMetrics.Labelled;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.security.SecurityState;
import io.gq.broker.security.oidc.CodeFlow;
import io.gq.broker.security.oidc.ConsoleClient;
import io.gq.broker.security.oidc.IssuerKeys;
import io.gq.broker.security.oidc.ProviderClient;
import io.gq.broker.security.oidc.TokenVerifier;
import io.gq.core.security.IssuerDescription;
import io.gq.core.security.ProviderHttp;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** Wires the verification of JWTs to a broker's settings, disk and metrics. */
final class NodeIssuers {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final SecurityState state;
    private final IssuerKeys keys;
    private final TokenVerifier verifier;
    private final Optional<CodeFlow> codeFlow;

    NodeIssuers(BrokerRuntime runtime, SecurityState state) {
        this.state = state;
        OidcConfig config = runtime.config().security().oidc();

        ProviderClient providers = new ProviderClient(
                new ProviderHttp(config.caFile(), REQUEST_TIMEOUT),
                config.bearerFile().map(file -> new ProviderClient.Bearer(file, URI.create(config.bearerUrl()))),
                runtime.threads().calls(),
                runtime.scheduler());
        IssuerKeysFile file =
                new IssuerKeysFile(runtime.disk().files(), runtime.config().dataDir());
        keys = new IssuerKeys(
                new IssuerKeys.Environment(
                        runtime.clock(),
                        runtime.nanoClock(),
                        runtime.scheduler(),
                        providers::keys,
                        runtime.threads().disk(),
                        file::store,
                        state::changed),
                file.load());
        Optional<ConsoleClient> console =
                Optional.of(config.console()).filter(SignInConfig::enabled).map(NodeIssuers::client);
        verifier = new TokenVerifier(state::image, keys, runtime.clock(), console);
        CodeFlow.Environment flows = new CodeFlow.Environment(
                runtime.clock(), runtime.random(), runtime.threads().calls(), providers);
        codeFlow = console.map(client -> new CodeFlow(flows, verifier, client));
        runtime.metrics()
                .gauges(
                        "gq_oidc_signing_keys",
                        "Keys with which this broker can verify an issuer's tokens",
                        () -> perIssuer(issuer -> issuer.keyIds().size()));
        runtime.metrics()
                .gauges(
                        "gq_oidc_fetch_failing",
                        "1 if the latest attempt to fetch an issuer's keys failed",
                        () -> perIssuer(issuer -> issuer.problem().isEmpty() ? 0 : 1));
    }

    IssuerKeys keys() {
        return keys;
    }

    TokenVerifier verifier() {
        return verifier;
    }

    Optional<CodeFlow> codeFlow() {
        return codeFlow;
    }

    /** Call it only with a current image. An issuer in a replayed image may have been deleted since. */
    void follow() {
        keys.follow(state.image().issuers());
    }

    private static ConsoleClient client(SignInConfig config) {
        return new ConsoleClient(
                config.issuerUrl(),
                config.clientId(),
                config.clientSecretFile(),
                URI.create(config.redirectUrl()),
                config.scopes());
    }

    private List<Labelled> perIssuer(ToDoubleFunction<IssuerDescription> value) {
        return state.image().issuers().stream()
                .map(issuer ->
                        new Labelled(Map.of("issuer", issuer.alias()), value.applyAsDouble(keys.describe(issuer))))
                .toList();
    }
}
