package io.gq.core.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.service.Origin;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class SecurityModelTest {

    private static final Acl PREFIXED = acl("shop.", PatternType.PREFIXED, "User:ann", "::1");

    @Test
    void shouldDeriveTheKeysOfRfc7677() {
        ScramMechanism sha256 = ScramMechanism.named("SCRAM-SHA-256").orElseThrow();
        byte[] salt = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
        String nonce = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
        String auth =
                "n=user,r=rOprNGfwEbeRWgbNEkqO,r=" + nonce + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096,c=biws,r=" + nonce;
        byte[] salted = sha256.saltedPassword("pencil", salt, 4096);
        byte[] clientKey = sha256.clientKey(salted);

        ScramCredential credential = ScramCredential.ofSaltedPassword(sha256, salt, 4096, salted);

        assertThat(sha256.mask(clientKey, credential.storedKey(), auth))
                .asBase64Encoded()
                .isEqualTo("dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
        assertThat(sha256.hmac(credential.serverKey(), auth))
                .asBase64Encoded()
                .isEqualTo("6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
        assertThat(salted).as("wiped").containsOnly(0);
        assertThat(credential.matches("pencil")).isTrue();
        assertThat(credential.matches("pencils")).isFalse();
        assertThat(credential)
                .hasToString("SCRAM-SHA-256[iterations=4096]")
                .isNotEqualTo(ScramCredential.of(sha256, "pencil", new Random(1)));
        assertInvalid("iterations", () -> ScramCredential.ofSaltedPassword(sha256, salt, 4095, new byte[32]));
        assertInvalid("salted password", () -> ScramCredential.ofSaltedPassword(sha256, salt, 4096, new byte[64]));
    }

    @Test
    void shouldReadAPasswordAsEditorsSaveIt() throws IOException {
        assertThat(read("\uFEFF two words \r\n\r\n")).isEqualTo(" two words ");
        assertThatThrownBy(() -> read("\n")).hasMessageContaining("empty");
        assertThatThrownBy(() -> read("one\ntwo\n")).hasMessageContaining("one line");
        assertThatThrownBy(() -> read("x".repeat(100_000))).hasMessageContaining("one line");
        assertThat(Passwords.check("long enough")).isEqualTo("long enough");
        assertInvalid("5 characters", () -> Passwords.check("short"));
        assertInvalid("ASCII", () -> Passwords.check("pässwörter"));
    }

    @Test
    void shouldValidateAndFilterAcls() {
        assertThat(PREFIXED).hasToString("allow User:ann to read topic:shop. (prefix) from 0:0:0:0:0:0:0:1");
        assertThat(new AclFilter(null, "shop.x", PatternType.MATCH, null, "::1", null, null).matches(PREFIXED))
                .isTrue();
        assertThat(new AclFilter(null, "shop.x", null, null, null, null, null).matches(PREFIXED))
                .isFalse();
        assertThat(AclFilter.of(PREFIXED).matches(PREFIXED)).isTrue();
        assertThat(Acl.allow("ann", Operation.ALTER, Resource.CLUSTER)).isGreaterThan(PREFIXED);
        assertInvalid("host", () -> acl("t", PatternType.LITERAL, "User:ann", "localhost"));
        assertInvalid("host", () -> acl("t", PatternType.LITERAL, "User:ann", "1:2"));
        assertInvalid("principal", () -> acl("t", PatternType.LITERAL, "ann", "*"));
        assertInvalid("pattern", () -> acl("t", PatternType.MATCH, "User:ann", "*"));
        assertInvalid("'a?b'", () -> acl("a\nb", PatternType.LITERAL, "User:ann", "*"));
        assertInvalid("Operation", () -> KafkaCoded.of(Operation.class, 1));
    }

    @Test
    void shouldValidateUsersTenantsAndQuotas() {
        assertThat(UserChange.disable(true).applyTo(User.superuser("ops")))
                .isEqualTo(new User("ops", true, false, true, false, List.of()));
        assertThat(List.of("acme.x", "acme2.x", "acme"))
                .filteredOn(new Tenant("acme", 0, 0, 0)::owns)
                .containsExactly("acme.x");
        assertThat(SecurityMode.parse("observe")).isEqualTo(SecurityMode.OBSERVE);
        assertInvalid("reserved", () -> User.named("anonymous"));
        assertInvalid("user", () -> User.named("a,b"));
        assertInvalid("tenant", () -> new Tenant("a.b", 0, 0, 0));
        assertInvalid("alone", () -> new QuotaEntity("ann", null, "127.0.0.1"));
        assertInvalid("> 0", () -> new Quota(QuotaEntity.ofUser("ann"), Map.of("request_rate", Double.NaN)));
    }

    @Test
    void shouldTrustOnlyTlsAndLoopbackWithSecrets() {
        assertThat(Origin.of("grpc", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), false)
                        .confidential())
                .isTrue();
        assertThat(new Origin("grpc", "192.0.2.1", true).confidential()).isTrue();
        assertThat(new Origin("grpc", "192.0.2.1", false).confidential()).isFalse();
        assertThat(Origin.UNKNOWN.confidential()).isFalse();
    }

    private static String read(String content) throws IOException {
        return Passwords.read(new ByteArrayInputStream(content.getBytes(UTF_8)));
    }

    private static Acl acl(String name, PatternType pattern, String principal, String host) {
        return new Acl(ResourceType.TOPIC, name, pattern, principal, host, Operation.READ, Permission.ALLOW);
    }

    private static void assertInvalid(String text, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(BrokerException.class).hasMessageContaining(text);
    }
}
