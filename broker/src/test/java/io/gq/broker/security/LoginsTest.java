package io.gq.broker.security;

import static io.gq.broker.security.LocalSecurity.BROKER;
import static io.gq.broker.security.LocalSecurity.LOCAL;
import static io.gq.broker.security.LocalSecurity.PASSWORD;
import static io.gq.broker.security.LocalSecurity.REMOTE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.ScramExchange;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Session;
import io.gq.core.security.Token;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import io.gq.core.service.Origin;
import io.gq.testing.TestCertificates;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("FutureReturnValueIgnored") // LocalSecurity.failure inspects the futures that lambdas return
class LoginsTest {

    private static final ScramMechanism SHA_256 = ScramMechanism.SCRAM_SHA_256;

    private final LocalSecurity security = LocalSecurity.enforced();
    private final Logins logins = security.logins;

    @BeforeEach
    void createAnn() {
        security.admin.createUser(BROKER, User.named("ann"), PASSWORD).join();
    }

    @Test
    void shouldFailAlikeAndLateForAWrongPasswordAndAnUnknownUser() {
        CompletableFuture<Session> wrong = logins.password(LOCAL, "ann", "wrong");
        CompletableFuture<Session> unknown = logins.password(LOCAL, "typed-a-password", "wrong");

        assertThat(List.of(wrong, unknown)).noneMatch(CompletableFuture::isDone);
        assertThat(security.failure(() -> wrong))
                .hasMessage(security.failure(() -> unknown).getMessage());
        assertThat(security.audit.toString())
                .contains("wrong password", "unknown user")
                .doesNotContain("typed-a-password", PASSWORD);
        assertThat(salt("nobody"))
                .isEqualTo(salt("nobody"))
                .isNotEqualTo(salt("somebody"))
                .hasSameSizeAs(salt("ann"));
    }

    @Test
    void shouldAcceptOnlyScramOnAnUnencryptedNetwork() {
        String token = security.admin
                .createToken(BROKER, "ann", "", Duration.ZERO)
                .join()
                .text();

        assertThat(security.failure(() -> logins.password(REMOTE, "ann", PASSWORD)))
                .hasMessageContaining("only over TLS");
        assertThat(security.failure(() -> logins.token(REMOTE, token))).hasMessageContaining("only over TLS");
        assertThat(scram(logins.scram(REMOTE, SHA_256), "").join().session().principal())
                .hasToString("user:ann");
    }

    @Test
    void shouldAcceptTheNonceOfOldLibrdkafkaButNoOtherAndOnlyOneGuess() {
        assertThat(scram(logins.scram(LOCAL, SHA_256), "client")).isCompleted();
        assertThat(security.failure(() -> scram(logins.scram(LOCAL, SHA_256), "other"))
                        .code())
                .isEqualTo(ErrorCode.UNAUTHENTICATED);

        ScramExchange exchange = logins.scram(LOCAL, SHA_256);
        byte[] correct = proof(exchange, "");
        security.failure(() -> exchange.finish("c=biws,r=x,p=AAAA".getBytes(UTF_8)));
        assertThat(security.failure(() -> exchange.finish(correct)).code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        assertThat(security.failure(() -> exchange.challenge("n,a=root,n=ann,r=x".getBytes(UTF_8))))
                .hasMessageContaining("malformed");
    }

    @Test
    void shouldBindATicketToItsAddressPasswordAndLifetime() {
        String ticket = ticket();
        assertThat(logins.bearer(REMOTE, ticket).join().principal()).hasToString("user:ann");
        assertExpired(LOCAL, ticket);
        assertExpired(REMOTE, ticket.replace(":ann:", ":root:"));
        security.scheduler.clock().advance(Logins.TICKET_LIFETIME);
        assertExpired(REMOTE, ticket);

        String renewed = ticket();
        security.admin.setPassword(BROKER, "ann", "another password").join();
        assertExpired(REMOTE, renewed);
    }

    @Test
    void shouldEndOnlyTheSessionsThatAChangeConcerns() {
        Token.Issued revoked =
                security.admin.createToken(BROKER, "ann", "", Duration.ZERO).join();
        Token.Issued expiring = security.admin
                .createToken(BROKER, "ann", "", Duration.ofSeconds(10))
                .join();
        Token.Issued kept =
                security.admin.createToken(BROKER, "ann", "", Duration.ZERO).join();
        List<String> ended = new ArrayList<>();
        logins.password(LOCAL, "ann", PASSWORD).join().onEnd(cause -> ended.add("password"));
        logins.token(LOCAL, revoked.text()).join().onEnd(cause -> ended.add("revoked"));
        logins.token(LOCAL, expiring.text()).join().onEnd(cause -> ended.add("expiring"));
        logins.password(LOCAL, kept.token().id(), kept.text()).join().onEnd(cause -> ended.add("kept"));

        security.admin.revokeToken(BROKER, revoked.token().id()).join();
        assertThat(ended).containsExactly("revoked");
        security.admin.setPassword(BROKER, "ann", "another password").join();
        assertThat(ended).containsExactly("revoked", "password");
        security.scheduler.advance(Duration.ofSeconds(11));
        assertThat(ended).containsExactly("revoked", "password", "expiring");
        security.admin.alterUser(BROKER, "ann", UserChange.disable(true)).join();
        assertThat(ended).endsWith("kept");
        assertThat(logins.sessionCount()).isZero();
        assertThat(security.failure(() -> logins.token(LOCAL, kept.text())).code())
                .isEqualTo(ErrorCode.UNAUTHENTICATED);
    }

    @Test
    void shouldRejectASessionOnceItsRevocationIsAcknowledged() {
        Token.Issued token =
                security.admin.createToken(BROKER, "ann", "", Duration.ZERO).join();
        Session revoked = logins.token(LOCAL, token.text()).join();
        Session kept = logins.password(LOCAL, "ann", PASSWORD).join();
        List<ErrorCode> announced = new ArrayList<>();
        revoked.onEnd(cause -> announced.add(cause.code()));
        security.announcing = false;

        security.admin.revokeToken(BROKER, token.token().id()).join();

        assertThat(revoked.ended().map(Throwable::getMessage))
                .hasValue("The session has ended, because the token was revoked.");
        assertThat(kept.ended()).isEmpty();
        assertThat(announced).isEmpty();

        security.announcing = true;
        security.admin.createUser(BROKER, User.named("bo"), null).join();
        assertThat(announced).containsExactly(ErrorCode.UNAUTHENTICATED);
    }

    @Test
    void shouldAuditARevokedSessionThatIsClosedBeforeItsReview() {
        Session session = logins.password(LOCAL, "ann", PASSWORD).join();
        security.announcing = false;
        security.admin.alterUser(BROKER, "ann", UserChange.disable(true)).join();

        session.close();

        assertThat(security.audit)
                .filteredOn(event -> event.kind() == AuditEvent.Kind.SESSION_END)
                .extracting(AuditEvent::detail)
                .containsExactly("the user is disabled");
    }

    @Test
    void shouldEndAnonymousSessionsWhenTheClusterIsEnforced() {
        security.admin.setMode(BROKER, SecurityMode.OBSERVE).join();
        Session anonymous = logins.connect(REMOTE, Optional.empty());
        security.admin.setMode(BROKER, SecurityMode.ENFORCED).join();

        assertThat(anonymous.ended()).isPresent();
        assertThat(security.failure(() -> logins.connect(LOCAL, Optional.empty()))
                        .code())
                .isEqualTo(ErrorCode.UNAUTHENTICATED);
    }

    @Test
    void shouldTrustACertificateAccordingToItsListenerAndUser(@TempDir Path dir) throws Exception {
        TestCertificates certificates = TestCertificates.make(dir, "broker", "ann");
        Optional<X509Certificate> broker = read(certificates.certFile("broker"));
        Optional<X509Certificate> ann = read(certificates.certFile("ann"));

        assertThat(logins.identify(REMOTE, broker)).hasToString("broker:broker");
        assertThat(logins.identify(new Origin("partners", "", true), broker)).hasToString("user:broker");
        assertThat(logins.identify(new Origin("without-ca", "", true), ann).isAnonymous())
                .isTrue();
        assertThat(security.failure(() -> logins.connect(REMOTE, ann)).code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        security.admin
                .alterUser(BROKER, "ann", new UserChange(null, null, null, true, null))
                .join();
        assertThat(logins.connect(REMOTE, ann).principal()).hasToString("user:ann");
    }

    private void assertExpired(Origin origin, String ticket) {
        assertThat(security.failure(() -> logins.bearer(origin, ticket)).code()).isEqualTo(ErrorCode.LOGIN_EXPIRED);
    }

    private String ticket() {
        Logins.Exchange exchange = logins.scram(REMOTE, SHA_256);
        scram(exchange, "").join().session().close();
        return exchange.ticket();
    }

    private String salt(String user) {
        String challenge =
                new String(logins.scram(LOCAL, SHA_256).challenge(("n,,n=" + user + ",r=x").getBytes(UTF_8)), UTF_8);
        return challenge.substring(challenge.indexOf(",s="));
    }

    private static CompletableFuture<ScramExchange.Success> scram(ScramExchange exchange, String noncePrefix) {
        return exchange.finish(proof(exchange, noncePrefix));
    }

    private static byte[] proof(ScramExchange exchange, String noncePrefix) {
        String challenge = new String(exchange.challenge("n,,n=ann,r=client".getBytes(UTF_8)), UTF_8);
        String[] fields = challenge.split(",?\\b[rsi]=(?![,=])", -1);
        byte[] key = SHA_256.clientKey(
                SHA_256.saltedPassword(PASSWORD, Base64.getDecoder().decode(fields[2]), Integer.parseInt(fields[3])));
        String unproved = "c=biws,r=" + noncePrefix + fields[1];
        byte[] proof = SHA_256.mask(key, SHA_256.hash(key), "n=ann,r=client," + challenge + "," + unproved);
        return (unproved + ",p=" + Base64.getEncoder().encodeToString(proof)).getBytes(UTF_8);
    }

    private static Optional<X509Certificate> read(Path file) throws Exception {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
    }
}
