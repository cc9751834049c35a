package io.gq.core.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsFilesTest {

    private static final TlsFiles.Check ANY = (current, replacement) -> {};
    private static final String PASSWORD = "changeit";

    private record Pair(String certificate, String key) {}

    private static Pair ec;
    private static Pair otherEc;
    private static Pair rsa;

    @TempDir
    private Path folder;

    @BeforeAll
    static void generate(@TempDir Path stores) throws Exception {
        ec = generate(stores, "ec", "EC");
        otherEc = generate(stores, "other", "EC");
        rsa = generate(stores, "rsa", "RSA");
    }

    private static Pair generate(Path stores, String name, String algorithm) throws Exception {
        Path store = stores.resolve(name);
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        Process process = new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        algorithm,
                        "-dname",
                        "CN=" + name,
                        "-validity",
                        "2",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        store.toString())
                .start();
        assertThat(process.waitFor()).isZero();
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        return new Pair(
                pem("CERTIFICATE", keys.getCertificate("mykey").getEncoded()),
                pem("PRIVATE KEY", keys.getKey("mykey", PASSWORD.toCharArray()).getEncoded()));
    }

    private static String pem(String label, byte[] bytes) {
        return "-----BEGIN " + label + "-----\r\n" + Base64.getMimeEncoder().encodeToString(bytes) + "\r\n-----END "
                + label + "-----\r\n";
    }

    private void write(Pair pair) throws IOException {
        Files.writeString(folder.resolve("crt"), pair.certificate());
        Files.writeString(folder.resolve("key"), pair.key());
    }

    private TlsFiles load(Pair pair) throws IOException {
        write(pair);
        Path authority = Files.writeString(folder.resolve("ca"), ec.certificate());
        return new TlsFiles("listeners.grpc.tls", folder.resolve("crt"), folder.resolve("key"), Optional.of(authority));
    }

    @Test
    void shouldReadACombinedFileWithAByteOrderMarkAndComments() throws Exception {
        String combined = "\uFEFFIssued by Zoë\n" + ec.key() + ec.certificate();

        TlsMaterial material = load(new Pair(combined, combined)).current();

        assertThat(material).hasToString("CN=ec");
        assertThat(material.expiry()).isBetween(Instant.now(), Instant.now().plus(Duration.ofDays(2)));
        assertThat(material.keyManagers().getKeyManagers()).hasSize(1);
        assertThat(material.trustsItself()).isTrue();
        assertThat(load(rsa).current().trustsItself()).isFalse();
    }

    @Test
    void shouldRebuildContextsOnlyWhenTheContentsChange() throws IOException {
        TlsFiles files = load(ec);
        Supplier<String> context = files.context(TlsMaterial::toString);
        AtomicInteger reloads = new AtomicInteger();
        files.onReload(reloads::incrementAndGet);

        write(ec);
        assertThat(files.reload(ANY)).isFalse();
        write(rsa);
        assertThat(files.reload(ANY)).isTrue();

        assertThat(context.get()).isEqualTo("CN=rsa");
        assertThat(reloads).hasValue(1);
    }

    @Test
    void shouldNameTheFaultAndKeepThePreviousFiles() throws IOException {
        TlsFiles files = load(ec);
        Map<Pair, String> faults = Map.of(
                new Pair(otherEc.certificate(), ec.key()), "key is not the key of the certificate",
                new Pair(rsa.certificate(), ec.key()), "key is not the key of the certificate",
                new Pair("", ec.key()), "crt contains no certificate",
                new Pair(ec.certificate() + rsa.certificate().substring(0, 200), ec.key()), "crt is truncated",
                new Pair(pem("CERTIFICATE", new byte[9]), ec.key()), "malformed certificate",
                new Pair(ec.certificate(), ec.key().replace("PRIVATE", "EC PRIVATE")), "openssl pkcs8");

        for (Map.Entry<Pair, String> fault : faults.entrySet()) {
            write(fault.getKey());
            assertThatThrownBy(() -> files.reload(ANY)).hasMessageContainingAll("listeners.grpc.tls", fault.getValue());
        }
        Files.delete(folder.resolve("key"));
        assertThatThrownBy(() -> files.reload(ANY)).hasMessageContaining("key is unreadable");
        assertThat(files.current()).hasToString("CN=ec");
    }

    @Test
    void shouldReplaceNoContextUnlessAllCanBeBuilt() throws IOException {
        TlsFiles files = load(ec);
        Supplier<String> context = files.context(TlsMaterial::toString);
        files.context(material -> {
            if (material.key().getAlgorithm().equals("RSA")) {
                throw new GeneralSecurityException("unsupported key");
            }
            return material;
        });
        write(rsa);

        assertThatThrownBy(() -> files.reload(ANY)).hasMessageContaining("unsupported key");
        assertThat(context.get()).isEqualTo("CN=ec");
    }
}
