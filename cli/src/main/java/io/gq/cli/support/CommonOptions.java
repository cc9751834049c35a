package io.gq.cli.support;

import io.gq.client.BrokerAddress;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** What every command understands, before its name or after it. */
public final class CommonOptions {

    /** Where a description says how long a command waits. */
    static final String TIMEOUT_KEY = "timeout.default";

    private static final Duration SILENCE = Duration.ofSeconds(1);

    enum Output {
        TABLE,
        JSON
    }

    @Option(
            names = "--bootstrap",
            scope = ScopeType.INHERIT,
            paramLabel = "HOST:PORT,...",
            defaultValue = "${env:GQ_BOOTSTRAP:-127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094}",
            description = "Brokers for the initial connection (environment:"
                    + " GQ_BOOTSTRAP). Default: ports 9092 to 9094 on 127.0.0.1.")
    String bootstrap = "";

    @Mixin
    TlsOptions tls = new TlsOptions();

    @Mixin
    LoginOptions login = new LoginOptions();

    @Option(
            names = {"-o", "--output"},
            scope = ScopeType.INHERIT,
            paramLabel = "table|json",
            defaultValue = "table",
            description = "Output format for results and errors. Default: ${DEFAULT-VALUE}.")
    Output output = Output.TABLE;

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            paramLabel = "TIME",
            description = "Maximum time to wait for the cluster, such as 500ms, 10s or 2m. Default: ${bundle:"
                    + TIMEOUT_KEY + "}.")
    Duration timeout = Duration.ZERO;

    public boolean json() {
        return output == Output.JSON;
    }

    public Duration timeout(Duration otherwise) {
        return timeout.isZero() ? otherwise : timeout;
    }

    public List<BrokerAddress> bootstrapAddresses() {
        return BrokerAddress.parseList(bootstrap);
    }

    public GqClient connect() {
        return login.apply(tls.apply(GqClient.builder()))
                .bootstrap(bootstrapAddresses())
                .clientName("gq-cli")
                .build();
    }

    /** A message beside the answer; none with JSON, so that all that is written stays JSON. */
    public void remark(Terminal terminal, String message) {
        if (!json()) {
            terminal.say(message);
        }
    }

    /**
     * Says after a second why no broker answers, unless closed before.
     *
     * @param unreachable the reason, while there is one
     * @param limit how long the command goes on trying
     */
    public LateNotice explainSilence(Supplier<Optional<GqException>> unreachable, Duration limit, Terminal terminal) {
        return LateNotice.after(
                SILENCE,
                () -> unreachable
                        .get()
                        .map(reason -> reason.getMessage() + "; retrying for up to " + Values.text(limit)),
                message -> remark(terminal, message));
    }
}
