package io.gq.broker.security;

import static io.gq.broker.security.LocalSecurity.BROKER;
import static io.gq.broker.security.LocalSecurity.LOCAL;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gq.broker.security.oidc.CodeFlow;
import io.gq.broker.security.oidc.ConsoleClient;
import io.gq.broker.security.oidc.JwtIdentity;
import io.gq.broker.security.oidc.ProviderClient;
import io.gq.broker.security.oidc.SigningKeys;
import io.gq.broker.security.oidc.TokenVerifier;
import io.gq.core.security.Issuer;
import io.gq.core.security.ProviderHttp;
import io.gq.core.security.Session;
import io.gq.core.security.SignInException;
import io.gq.core.security.SignInException.Reason;
import io.gq.core.security.SignInService;
import io.gq.core.security.SignInService.Started;
import io.gq.testing.ManualScheduler;
import io.gq.testing.TestProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsoleSignInTest {

    private static final String CLIENT = "gq-console";
    private static final URI REDIRECT = URI.create("https://gq.test" + SignInService.CALLBACK_PATH);

    private final LocalSecurity security = LocalSecurity.enforced();
    private final TestProvider provider = new TestProvider(security.scheduler.clock());
    private final Issuer corp = provider.issuer("corp");
    private final Random random = new Random(1);
    private Executor files = Runnable::run;
    private Path secret;
    private TokenVerifier verifier;
    private CodeFlow flow;

    @BeforeEach
    void configure(@TempDir Path dir) throws IOException {
        security.fetch = issuer -> completedFuture(SigningKeys.parse(provider.publicKeys()));
        put(corp);
        secret = Files.writeString(dir.resolve("secret"), TestProvider.SECRET + "\r\n", UTF_16);
        restart(Optional.of(secret));
    }

    @AfterEach
    void stop() {
        provider.close();
        assertThat(security.scheduler.failures()).isEmpty();
    }

    @Test
    void shouldSignInWithTheRolesOfTheIdTokenAndKeepTheVerifierFromTheBrowser() {
        provider.setGroups("staff");
        Started started = flow.start().join();

        JwtIdentity identity = finish(started, approve(started)).join();

        assertThat(identity.user()).isEqualTo("corp:ann");
        assertThat(identity.roles()).containsExactly("corp:staff");
        assertThat(started.location().toString())
                .startsWith(provider.url() + "/authorize?")
                .contains("response_type=code", "scope=openid+groups", "code_challenge_method=S256")
                .doesNotContain(started.pending(), TestProvider.SECRET, "code_verifier");
    }

    @Test
    void shouldSignInAsAPublicClient() {
        restart(Optional.empty());

        assertThat(signIn(claims -> {}).join().user()).isEqualTo("corp:ann");
    }

    @Test
    void shouldRejectAResponseForAnotherBrowserWithoutSpendingItsCode() {
        Started started = flow.start().join();
        Map<String, String> response = approve(started);

        assertFails(flow.finish("", response), Reason.EXPIRED, "no cookie");
        assertFails(finish(flow.start().join(), response), Reason.EXPIRED, "state does not match");
        assertFails(finish(started, with(response, "state", "other")), Reason.EXPIRED, "state does not match");
        assertFails(finish(started, Map.of("code", response.get("code"))), Reason.EXPIRED, "state does not match");
        assertFails(flow.finish("9" + started.pending(), response), Reason.EXPIRED, "state does not match");
        assertFails(finish(started, with(response, "iss", "https://other.test")), Reason.FAILED, "parameter iss");
        assertThat(finish(started, with(response, "iss", provider.url())).join().user())
                .isEqualTo("corp:ann");
    }

    @Test
    void shouldRejectAReplayedCodeAndTheCodeOfAnotherSignIn() {
        Started started = flow.start().join();
        Map<String, String> response = approve(started);
        finish(started, response).join();
        Started victim = flow.start().join();
        String foreign = approve(flow.start().join()).get("code");

        assertFails(finish(started, response), Reason.FAILED, "invalid_grant");
        assertFails(finish(victim, with(approve(victim), "code", foreign)), Reason.FAILED, "invalid_grant");
    }

    @Test
    void shouldRejectASignInThatIsTooOldOrPredatesARestart() {
        Started slow = flow.start().join();
        security.scheduler.advance(SignInService.TIMEOUT);
        assertFails(finish(slow, approve(slow)), Reason.EXPIRED, "longer than 10 minutes");

        Started interrupted = flow.start().join();
        restart(Optional.of(secret));
        assertFails(finish(interrupted, approve(interrupted)), Reason.EXPIRED, "restarted");
    }

    @Test
    void shouldRejectAnIdTokenThatIsNotForThisSignIn() {
        put(Issuer.of("other", "https://other.test", CLIENT).withKeys(provider.publicKeys()));

        assertFails(signIn(claims -> claims.put("nonce", "gq-console.other")), Reason.REJECTED, "nonce");
        assertFails(signIn(claims -> claims.remove("nonce")), Reason.REJECTED, "nonce");
        assertFails(signIn(claims -> claims.put("aud", TestProvider.AUDIENCE)), Reason.REJECTED, "claim aud");
        assertFails(signIn(claims -> claims.put("azp", "shop")), Reason.REJECTED, "claim azp");
        assertFails(signIn(claims -> claims.put("iss", "https://other.test")), Reason.REJECTED, "claim iss");
        assertFails(signIn(claims -> claims.put("exp", 0)), Reason.REJECTED, "expired");
    }

    @Test
    void shouldApplyTheIssuersKeysAndRequiredClaims() {
        put(corp.withRequiredClaims(Map.of("/hd", "example.com")));
        assertFails(signIn(claims -> {}), Reason.REJECTED, "claim /hd");

        try (TestProvider other = new TestProvider(security.scheduler.clock())) {
            put(corp.withKeys(other.publicKeys()));
        }
        assertFails(signIn(claims -> {}), Reason.REJECTED, "signature does not match");
    }

    @Test
    void shouldNeverAcceptAnIdTokenAsABearerToken() {
        put(Issuer.of("corp", provider.url(), CLIENT, TestProvider.AUDIENCE));
        Map<String, Object> issued = new HashMap<>();
        signIn(issued::putAll).join();
        String used = provider.token("ann", claims -> claims.putAll(issued));
        String obtainedElsewhere = provider.token("ann", claims -> claims.put("aud", CLIENT));
        String ofApplication = provider.token(
                "ann", claims -> claims.putAll(Map.of("aud", List.of(CLIENT, TestProvider.AUDIENCE), "azp", "shop")));
        TokenVerifier withoutConsole = security.verifier(Optional.empty());

        assertThatThrownBy(() -> verifier.verify(used)).hasMessageContaining("console's client");
        assertThatThrownBy(() -> withoutConsole.verify(used)).hasMessageContaining("console's client");
        assertThatThrownBy(() -> verifier.verify(obtainedElsewhere)).hasMessageContaining("console's client");
        assertThat(verifier.verify(ofApplication).user()).isEqualTo("corp:ann");
    }

    @Test
    void shouldTellARefusalFromAnOutageAndFromWrongSettings() throws IOException {
        Started started = flow.start().join();
        Map<String, String> response = approve(started);
        assertFails(finish(started, with(response, "error", "access_denied")), Reason.DENIED, "access_denied");
        assertFails(finish(started, with(response, "error", "bad\nscope")), Reason.FAILED, "bad?scope");

        provider.setDown(true);
        assertFails(flow.start(), Reason.UNAVAILABLE, "503");
        assertFails(finish(started, response), Reason.UNAVAILABLE, "503");
        provider.setDown(false);

        Files.writeString(secret, "outdated");
        assertFails(finish(started, response), Reason.FAILED, "invalid_client");
        Files.delete(secret);
        assertFails(flow.start(), Reason.MISCONFIGURED, "client_secret_file");
        Files.writeString(secret, TestProvider.SECRET);
        security.issuers.delete(BROKER, "corp", false).join();
        assertFails(flow.start(), Reason.MISCONFIGURED, "gq-admin set-issuer");
    }

    @Test
    void shouldBoundTheRequestsThatWaitForTheProvider() {
        Started started = flow.start().join();
        Map<String, String> guess = with(approve(started), "code", "guess");
        List<Runnable> held = new ArrayList<>();
        files = held::add;
        List<CompletableFuture<JwtIdentity>> waiting = Stream.generate(() -> finish(started, guess))
                .limit(CodeFlow.REDEMPTIONS_MAX)
                .toList();

        assertFails(finish(started, guess), Reason.UNAVAILABLE, "other sign-ins are waiting");

        files = Runnable::run;
        held.forEach(Runnable::run);
        waiting.forEach(attempt -> assertFails(attempt, Reason.FAILED, "invalid_grant"));
        assertThat(signIn(claims -> {}).join().user()).isEqualTo("corp:ann");
    }

    @Test
    void shouldOutlastTheIdTokenForEightHoursOrTheIssuersMaximumLifetime() {
        Session session = session();
        security.scheduler.advance(Duration.ofHours(8).minusSeconds(1));
        assertThat(session.ended()).isEmpty();
        security.scheduler.advance(Duration.ofSeconds(2));
        assertThat(session.ended().orElseThrow()).hasMessageContaining("the sign-in has expired");

        put(corp.withTimes(Duration.ofHours(2), Duration.ZERO));
        assertThat(session().expiry())
                .hasValue(security.scheduler.clock().instant().plus(Duration.ofHours(2)));
    }

    @Test
    void shouldEndASessionWhenItsIssuerIsChangedOrDeleted() {
        Session first = session();
        put(corp);
        assertThat(first.ended()).isEmpty();
        put(corp.withClaims("/sub", ""));
        assertThat(first.ended().orElseThrow()).hasMessageContaining("the issuer was changed");

        Session second = session();
        security.issuers.delete(BROKER, "corp", false).join();
        assertThat(second.ended().orElseThrow()).hasMessageContaining("the issuer was deleted");
    }

    private void put(Issuer issuer) {
        security.issuers.put(BROKER, issuer, false).join();
        security.scheduler.advance(Duration.ofSeconds(1));
    }

    private void restart(Optional<Path> secretFile) {
        ConsoleClient client =
                new ConsoleClient(provider.url(), CLIENT, secretFile, REDIRECT, List.of("openid", "groups"));
        ProviderHttp http = new ProviderHttp(Optional.empty(), Duration.ofSeconds(60));
        verifier = security.verifier(Optional.of(client));
        flow = new CodeFlow(
                new CodeFlow.Environment(
                        security.scheduler.clock(),
                        random,
                        task -> files.execute(task),
                        new ProviderClient(http, Optional.empty(), Runnable::run, new ManualScheduler())),
                verifier,
                client);
    }

    private Map<String, String> approve(Started started) {
        return provider.approve(started.location(), "ann", claims -> {});
    }

    private CompletableFuture<JwtIdentity> finish(Started started, Map<String, String> response) {
        return flow.finish(started.pending(), response);
    }

    private CompletableFuture<JwtIdentity> signIn(Consumer<Map<String, Object>> edit) {
        Started started = flow.start().join();
        return finish(started, provider.approve(started.location(), "ann", edit));
    }

    private Session session() {
        SignInService service = security.logins.signIn(flow);
        Started started = service.start(LOCAL).join();
        return service.finish(LOCAL, started.pending(), approve(started)).join();
    }

    private static Map<String, String> with(Map<String, String> response, String name, String value) {
        Map<String, String> changed = new HashMap<>(response);
        changed.put(name, value);
        return changed;
    }

    private static void assertFails(CompletableFuture<?> attempt, Reason reason, String detail) {
        assertThat(catchThrowable(attempt::join)).cause().isInstanceOfSatisfying(SignInException.class, failure -> {
            assertThat(failure.detail()).contains(detail);
            assertThat(failure.reason()).isEqualTo(reason);
        });
    }
}
