package io.gq.broker.security;

import static io.gq.broker.security.LocalSecurity.BROKER;
import static io.gq.broker.security.LocalSecurity.LOCAL;
import static io.gq.broker.security.LocalSecurity.REMOTE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import io.gq.broker.security.oidc.SigningKeys;
import io.gq.broker.security.oidc.TokenVerifier;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.Issuer;
import io.gq.core.security.LoginLapsedException;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.core.security.Session;
import io.gq.core.security.Tenant;
import io.gq.core.security.User;
import io.gq.core.service.LoginMethod;
import io.gq.core.service.Principal;
import io.gq.testing.TestProvider;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // LocalSecurity.failure inspects the futures that lambdas return
class JwtLoginsTest {

    private static final Resource ORDERS = Resource.topic("orders");

    private final LocalSecurity security = LocalSecurity.enforced();
    private final TestProvider provider = new TestProvider(security.scheduler.clock());
    private final Issuer corp = provider.issuer("corp");
    private int fetches;

    @BeforeEach
    void addIssuer() {
        providerIsUp();
        put(corp);
        fetches = 0;
    }

    @AfterEach
    void stop() {
        provider.close();
        assertThat(security.scheduler.failures()).isEmpty();
    }

    @Test
    void shouldGrantByUserAndRoleAndLetADenialWin() {
        grant("Role:corp:analysts", Permission.ALLOW);
        grant("Role:corp:interns", Permission.DENY);

        assertThat(mayRead("ann", "analysts")).isTrue();
        assertThat(mayRead("ann", "analysts", "interns")).isFalse();
        assertThat(mayRead("ann")).isFalse();
        grant("User:corp:ann", Permission.DENY);
        assertThat(mayRead("ann", "analysts")).isFalse();
        assertThat(mayRead("bob", "analysts")).isTrue();
    }

    @Test
    void shouldNotConfuseItsUsersAndRolesWithLocalOnes() {
        grant("Role:analysts", Permission.ALLOW);
        Principal root = logIn(provider.token("root", claims -> claims.put("groups", "analysts")))
                .principal();

        assertThat(root).hasToString("user:corp:root");
        assertThat(root.roles()).containsExactly("corp:analysts");
        assertThat(security.authorizer.allows(root, Operation.READ, ORDERS)).isFalse();
        assertThat(security.failure(() -> security.issuers.delete(root, "corp", false))
                        .code())
                .isEqualTo(ErrorCode.UNAUTHORIZED);
    }

    @Test
    void shouldRejectACertificateWithTheNameOfOneOfItsUsers() {
        grant("User:corp:ann", Permission.ALLOW);
        Principal certificate = new Principal(Principal.USER, "corp:ann", LoginMethod.CERTIFICATE, "", LOCAL);

        assertThat(security.authorizer.allows(certificate, Operation.READ, ORDERS))
                .isFalse();
        assertThatThrownBy(() -> security.authorizer.admit(certificate)).isInstanceOf(BrokerException.class);
    }

    @Test
    void shouldNotLetAnAdministratorOfAProviderCreateCredentials() {
        security.admin
                .createAcls(BROKER, List.of(Acl.allow("corp:ann", Operation.ALL, Resource.CLUSTER)))
                .join();
        security.admin.createUser(BROKER, User.named("app"), null).join();
        Principal ann = logIn(provider.token("ann")).principal();

        assertThat(List.of(
                        security.failure(() -> security.admin.createToken(ann, "app", "", Duration.ZERO)),
                        security.failure(() -> security.admin.setPassword(ann, "app", LocalSecurity.PASSWORD)),
                        security.failure(
                                () -> security.admin.createUser(ann, User.named("new"), LocalSecurity.PASSWORD)),
                        security.failure(
                                () -> security.issuers.put(ann, Issuer.of("own", "https://example.com", "gq"), false))))
                .allMatch(failure -> failure.code() == ErrorCode.UNAUTHORIZED);
        assertThat(security.issuers.list(ann)).hasSize(1);
    }

    @Test
    void shouldConfineADottedAliasToItsTenant() {
        security.issuers.delete(BROKER, "corp", false).join();
        assertThat(security.failure(() -> security.issuers.put(BROKER, provider.issuer("acme.sso"), true))
                        .code())
                .isEqualTo(ErrorCode.UNKNOWN_TENANT);
        security.admin.putTenant(BROKER, new Tenant("acme", 0, 0, 0)).join();
        put(provider.issuer("acme.sso"));
        security.admin
                .createAcls(BROKER, List.of(Acl.allow("*", Operation.READ, Resource.topic("*"))))
                .join();
        Principal ann = logIn(provider.token("ann")).principal();

        assertThat(security.authorizer.allows(ann, Operation.READ, Resource.topic("acme.orders")))
                .isTrue();
        assertThat(security.authorizer.allows(ann, Operation.READ, ORDERS)).isFalse();
        assertThat(security.failure(() -> security.admin.deleteTenant(BROKER, "acme")))
                .hasMessageContaining("acme.sso");
    }

    @Test
    void shouldRejectForgedSignatures() throws Exception {
        String[] valid = provider.token("ann").split("\\.", -1);
        Payload claims = new Payload(new Base64URL(valid[1]));
        JWSObject hmac = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("key-1").build(), claims);
        hmac.sign(new MACSigner(JWKSet.parse(provider.publicKeys())
                .getKeys()
                .get(0)
                .toECKey()
                .toPublicKey()
                .getEncoded()));
        RSAKey own = new RSAKeyGenerator(2048).generate();
        JWSObject selfCertified = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.RS256)
                        .keyID("key-1")
                        .jwk(own.toPublicJWK())
                        .jwkURL(URI.create(provider.url() + "/other"))
                        .build(),
                claims);
        selfCertified.sign(new RSASSASigner(own));

        assertInvalid(Base64URL.encode("{\"alg\":\"none\"}") + "." + valid[1] + ".", "algorithm: none");
        assertInvalid(hmac.serialize(), "algorithm: HS256");
        assertInvalid(selfCertified.serialize(), "signature does not match");
        assertInvalid(valid[0] + "." + valid[1] + "." + Base64URL.encode(new byte[64]), "signature does not match");
        assertInvalid(
                valid[0] + "." + provider.token("root").split("\\.", -1)[1] + "." + valid[2],
                "signature does not match");
        assertThat(fetches).isZero();
    }

    @Test
    void shouldRejectTheKeyOfAnotherIssuer() {
        try (TestProvider partner = new TestProvider(security.scheduler.clock())) {
            assertInvalid(partner.token("ann"), "claim iss: '" + partner.url());
            put(partner.issuer("partner").withKeys(partner.publicKeys()));

            assertThat(logIn(partner.token("ann")).principal().name()).isEqualTo("partner:ann");
            assertInvalid(
                    partner.token("ann", claims -> claims.put("iss", provider.url())), "signature does not match");
        }
    }

    @Test
    void shouldRejectWrongClaimsAndAuditTheReason() {
        long now = security.scheduler.clock().instant().getEpochSecond();
        assertInvalid(
                claims -> claims.put("aud", List.of("mail", "wiki")),
                "claim aud: [\"mail\",\"wiki\"] (expected: one of [gq])");
        assertInvalid(claims -> claims.remove("aud"), "claim aud: missing");
        assertInvalid(claims -> claims.remove("exp"), "claim exp: missing");
        assertInvalid(claims -> claims.put("exp", "tomorrow"), "claim exp");
        assertInvalid(claims -> claims.put("exp", 1e300), "maximum lifetime");
        assertInvalid(claims -> claims.put("exp", now + Duration.ofHours(25).toSeconds()), "maximum lifetime");
        assertInvalid(claims -> claims.put("nbf", now + 600), "not valid before");
        assertInvalid(claims -> claims.put("iss", provider.url() + "/"), "claim iss");
        assertInvalid(claims -> claims.remove("sub"), "claim /sub: missing");
        assertInvalid(claims -> claims.put("sub", "ann\nroot"), "control characters");
        assertInvalid(claims -> claims.put("sub", "a".repeat(251)), "1 to 250 characters");
        assertInvalid(claims -> claims.put("groups", List.of("staff", Map.of())), "claim /groups");
        assertInvalid(claims -> claims.put("groups", groups(201)), "201 (expected: <= 200)");
        assertInvalid(claims -> claims.put("padding", "x".repeat(30_000)), "length of the token");
        assertInvalid(
                claims -> {
                    claims.remove("groups");
                    claims.put("_claim_names", Map.of("groups", "src1"));
                },
                "too many groups");
        assertInvalid(
                provider.sign("{\"iss\":\"" + provider.url() + "\",\"sub\":\"ann\",\"sub\":\"root\"}"),
                "repeat a name");
        assertThat(logIn(provider.token("ann", claims -> claims.put("groups", groups(200))))
                        .principal()
                        .roles())
                .hasSize(200);
        assertThat(security.failure(() -> security.logins.token(REMOTE, provider.token("ann"))))
                .hasMessageContaining("only over TLS");
    }

    @Test
    void shouldApplyRequiredClaimsPointersAndClockSkew() {
        put(corp.withClaims("/profile/email", "/scope")
                .withRequiredClaims(Map.of("/verified", "true", "/amr", "mfa"))
                .withTimes(Duration.ofHours(1), Duration.ofSeconds(60)));
        Consumer<Map<String, Object>> valid = claims -> claims.putAll(Map.of(
                "profile",
                Map.of("email", "ann@example.com"),
                "scope",
                "read write",
                "verified",
                true,
                "amr",
                List.of("pwd", "mfa")));
        String token = provider.token("1", valid);

        assertInvalid(
                valid.andThen(claims -> claims.put("verified", false)), "claim /verified: false (expected: true)");
        security.scheduler.advance(Duration.ofMinutes(60).plusSeconds(30));
        Principal ann = logIn(token).principal();
        assertThat(ann.name()).isEqualTo("corp:ann@example.com");
        assertThat(ann.roles()).containsExactly("corp:read", "corp:write");
        security.scheduler.advance(Duration.ofSeconds(30));
        assertThat(failure(token)).isEqualTo(ErrorCode.LOGIN_EXPIRED);
    }

    @Test
    void shouldRejectEveryMutationOfAToken() {
        Random random = new Random(56);
        byte[] valid = provider.token("ann").getBytes(UTF_8);
        for (int i = 0; i < 500; i++) {
            byte[] mutated = valid.clone();
            // The last character of a signature has bits that its decoding ignores.
            int at = random.nextInt(valid.length - 1);
            mutated[at] = (byte) "ABCxyz019-_.".charAt(random.nextInt(12));
            if (mutated[at] != valid[at]) {
                assertThat(failure(new String(mutated, UTF_8))).isIn(ErrorCode.UNAUTHENTICATED, ErrorCode.NOT_READY);
            }
        }
    }

    @Test
    void shouldFetchARotatedKeyBeforeItDecides() {
        security.scheduler.advance(Duration.ofMinutes(1));
        provider.rotate();
        String token = provider.token("ann");

        CompletableFuture<Session> immediate = security.logins.bearer(LOCAL, token);
        CompletableFuture<Session> waiting = security.logins.token(LOCAL, token);

        assertThat(security.failure(() -> immediate).code()).isEqualTo(ErrorCode.NOT_READY);
        assertThat(waiting).isCompleted();
        assertThat(security.logins.bearer(LOCAL, token)).isCompleted();
        assertThat(fetches).isOne();
    }

    @Test
    void shouldNotRejectAKeyBecauseOfAFetchThatStartedBeforeItWasSeen() {
        CompletableFuture<SigningKeys> slow = new CompletableFuture<>();
        SigningKeys before = SigningKeys.parse(provider.publicKeys());
        security.fetch = issuer -> slow;
        security.scheduler.advance(Duration.ofMinutes(5));
        provider.rotate();
        String token = provider.token("ann");

        CompletableFuture<Session> login = security.logins.token(LOCAL, token);
        providerIsUp();
        slow.complete(before);

        assertThat(security.failure(() -> login).code()).isEqualTo(ErrorCode.NOT_READY);
        security.scheduler.advance(Duration.ofSeconds(10));
        assertThat(security.logins.bearer(LOCAL, token)).isCompleted();
    }

    @Test
    void shouldFetchAtMostEveryTenSecondsForUnknownKeysAndThenRejectThem() {
        List<ErrorCode> errors = new ArrayList<>();
        try (TestProvider stranger = new TestProvider(security.scheduler.clock())) {
            stranger.rotate();
            String first = stranger.token("ann", claims -> claims.put("iss", provider.url()));
            for (int second = 0; second < 60; second += 2) {
                stranger.rotate();
                assertThat(failure(stranger.token("ann", claims -> claims.put("iss", provider.url()))))
                        .isEqualTo(ErrorCode.NOT_READY);
                errors.add(failure(first));
            }
        }
        assertThat(fetches).isEqualTo(6);
        assertThat(errors).startsWith(ErrorCode.NOT_READY).endsWith(ErrorCode.UNAUTHENTICATED);
    }

    @Test
    void shouldUseItsKeysForADayOfAnOutageEvenAfterARestart() {
        security.fetch = issuer -> CompletableFuture.failedFuture(new IOException("unreachable"));
        security.scheduler.advance(Duration.ofHours(23).plusMinutes(30));
        String token = provider.token("ann");
        TokenVerifier restarted = security.restartedVerifier();

        Session session = logIn(token);
        assertThat(restarted.verify(token).user()).isEqualTo("corp:ann");
        assertThat(security.issuers.list(BROKER).get(0).problem()).contains("unreachable");

        security.scheduler.advance(Duration.ofMinutes(31));
        assertThat(session.ended()).map(BrokerException::code).contains(ErrorCode.LOGIN_EXPIRED);
        assertThat(failure(token)).isEqualTo(ErrorCode.NOT_READY);
        providerIsUp();
        security.scheduler.advance(Duration.ofSeconds(10));
        assertThat(logIn(token).ended()).isEmpty();
    }

    @Test
    void shouldEndOnlyTheSessionsWhoseKeyWasWithdrawn() {
        String old = provider.token("ann");
        Session first = logIn(old);
        provider.rotate();
        security.scheduler.advance(Duration.ofMinutes(5));
        Session second = logIn(provider.token("ann"));
        assertThat(first.ended()).isEmpty();

        provider.withdrawOldKeys();
        security.scheduler.advance(Duration.ofMinutes(5));

        assertThat(first.ended()).get().isNotInstanceOf(LoginLapsedException.class);
        assertThat(second.ended()).isEmpty();
        assertThat(failure(old)).isEqualTo(ErrorCode.LOGIN_EXPIRED);

        security.fetch = issuer -> CompletableFuture.completedFuture(SigningKeys.published("{\"keys\":[]}"));
        security.scheduler.advance(Duration.ofMinutes(5));
        assertThat(second.ended()).isPresent();
    }

    @Test
    void shouldTellExpiryFromAChangeAndADeletionOfTheIssuer() {
        Session expiring = logIn(provider.token("ann"));
        security.scheduler.advance(Duration.ofHours(1).plusSeconds(1));
        assertThat(expiring.ended()).get().isInstanceOf(LoginLapsedException.class);

        String token = provider.token("ann");
        Session changed = logIn(token);
        put(corp);
        assertThat(changed.ended()).isEmpty();
        put(corp.withRequiredClaims(Map.of("/sub", "bob")));
        assertThat(changed.ended()).map(BrokerException::code).contains(ErrorCode.LOGIN_EXPIRED);
        assertInvalid(token, "claim /sub");

        Session deleted = logIn(provider.token("bob"));
        security.issuers.delete(BROKER, "corp", false).join();
        assertThat(deleted.ended()).map(BrokerException::code).contains(ErrorCode.UNAUTHENTICATED);
        assertThat(security.logins.sessionCount()).isZero();
    }

    @Test
    void shouldDeleteAnIssuerWithItsAclsAndQuotasAndStopFetching() {
        List.of("User:corp:ann", "Role:corp:staff", "User:corporal", "User:corp2:ann")
                .forEach(principal -> grant(principal, Permission.ALLOW));
        security.admin
                .alterQuota(BROKER, QuotaEntity.ofUser("corp:ann"), Map.of("request_rate", 5.0), Set.of(), false)
                .join();

        security.issuers.delete(BROKER, "corp", true).join();
        assertThat(security.admin.acls(BROKER, AclFilter.ANY)).hasSize(4);
        security.issuers.delete(BROKER, "corp", false).join();
        security.scheduler.advance(Duration.ofHours(1));

        assertThat(security.admin.acls(BROKER, AclFilter.ANY))
                .map(Acl::principal)
                .containsExactlyInAnyOrder("User:corporal", "User:corp2:ann");
        assertThat(security.admin.quotas(BROKER)).isEmpty();
        assertThat(fetches).isZero();
        assertThat(security.failure(() -> security.issuers.delete(BROKER, "corp", true))
                        .code())
                .isEqualTo(ErrorCode.UNKNOWN_ISSUER);
    }

    @Test
    void shouldRejectUnsafeIssuers() throws Exception {
        String privateKey = new JWKSet(new RSAKeyGenerator(2048).generate()).toString(false);
        String weakKey = new JWKSet(new RSAKeyGenerator(1024, true).generate()).toString();
        Issuer other = Issuer.of("other", "https://example.com", "gq");

        assertThat(security.failure(() -> security.issuers.put(BROKER, other.withKeys(privateKey), false)))
                .hasMessageContaining("private");
        assertThat(security.failure(() -> security.issuers.put(BROKER, other.withKeys(weakKey), false)))
                .hasMessageContaining("2048");
        assertThat(security.failure(() -> security.issuers.put(BROKER, provider.issuer("twin"), false)))
                .hasMessageContaining("already has this URL");
        assertThatThrownBy(() -> Issuer.of("other", "http://example.com", "gq")).hasMessageContaining("https");
        assertThatThrownBy(() -> Issuer.of("other", "http://127.0.0.1.example.com", "gq"))
                .hasMessageContaining("https");
        assertThatThrownBy(() -> Issuer.of("other", "https://example.com")).hasMessageContaining("audiences");
        assertThatThrownBy(() -> Issuer.of("Role", "https://example.com", "gq")).hasMessageContaining("alias");
        assertThat(security.audit.toString()).doesNotContain("\"d\"");
        security.resetToFeatureLevel(3);
        assertThat(security.failure(() -> security.issuers.put(BROKER, other, true))
                        .code())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    private void providerIsUp() {
        security.fetch = issuer -> {
            fetches++;
            return CompletableFuture.completedFuture(SigningKeys.parse(provider.publicKeys()));
        };
    }

    private void put(Issuer issuer) {
        security.issuers.put(BROKER, issuer, false).join();
        security.scheduler.runDue();
    }

    private void grant(String principal, Permission permission) {
        security.admin
                .createAcls(
                        BROKER,
                        List.of(new Acl(
                                ResourceType.TOPIC,
                                "orders",
                                PatternType.LITERAL,
                                principal,
                                "*",
                                Operation.READ,
                                permission)))
                .join();
    }

    private boolean mayRead(String user, String... groups) {
        provider.setGroups(groups);
        return security.authorizer.allows(logIn(provider.token(user)).principal(), Operation.READ, ORDERS);
    }

    private Session logIn(String token) {
        CompletableFuture<Session> login = security.logins.bearer(LOCAL, token);
        assertThat(login).as("%s", security.audit).isCompleted();
        return login.join();
    }

    private ErrorCode failure(String token) {
        return security.failure(() -> security.logins.bearer(LOCAL, token)).code();
    }

    private void assertInvalid(Consumer<Map<String, Object>> edit, String reason) {
        assertInvalid(provider.token("ann", edit), reason);
    }

    private void assertInvalid(String token, String reason) {
        assertThat(security.failure(() -> security.logins.token(LOCAL, token)))
                .hasMessage(LoginResults.wrongCredentials().getMessage());
        assertThat(security.audit.get(security.audit.size() - 1).detail())
                .contains(reason)
                .doesNotContain(token);
        assertThat(security.issuers.check(BROKER.at(LOCAL), token).join().problem())
                .contains(reason);
    }

    private static List<String> groups(int count) {
        return IntStream.range(0, count).mapToObj(i -> "group-" + i).toList();
    }
}
