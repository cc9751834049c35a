package io.gq.testing;

import io.gq.core.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.wildfly.security.x500.GeneralName;
import org.wildfly.security.x500.cert.BasicConstraintsExtension;
import org.wildfly.security.x500.cert.SubjectAlternativeNamesExtension;
import org.wildfly.security.x500.cert.X509CertificateBuilder;

/** Self-signed certificates as PEM files in a directory; the file of authorities names all of them. */
public final class TestCertificates {

    /**
     * System properties for a JVM that uses these certificates. Each TLS context passes its key through a key store in memory, whose default
     * encryption takes about 200 ms.
     */
    public static final Map<String, String> FAST_KEY_STORES = Map.of("keystore.pkcs12.keyPbeIterationCount", "1");

    private static final char[] PASSWORD = "changeit".toCharArray();

    static {
        FAST_KEY_STORES.forEach(System::setProperty);
    }

    private final Path dir;
    private final Map<String, KeyStore.PrivateKeyEntry> entries = new HashMap<>();

    private TestCertificates(Path dir) {
        this.dir = dir;
    }

    /** @param names common names; every certificate is valid for two days, for localhost and 127.0.0.1 */
    public static TestCertificates make(Path dir, String... names) throws IOException, GeneralSecurityException {
        return make("EC", dir, names);
    }

    /** @param algorithm of the keys: {@code EC} or {@code RSA} */
    public static TestCertificates make(String algorithm, Path dir, String... names)
            throws IOException, GeneralSecurityException {
        boolean elliptic = algorithm.equals("EC");
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(elliptic ? 256 : 2048);
        TestCertificates made = new TestCertificates(dir);
        StringBuilder authorities = new StringBuilder();
        for (String name : names) {
            KeyPair keys = generator.generateKeyPair();
            Certificate certificate = selfSigned(name, keys, elliptic ? "SHA256withECDSA" : "SHA256withRSA");
            made.entries.put(name, new KeyStore.PrivateKeyEntry(keys.getPrivate(), new Certificate[] {certificate}));
            String text = pem("CERTIFICATE", certificate.getEncoded());
            authorities.append(text);
            Files.writeString(made.certFile(name), text);
            Files.writeString(
                    made.keyFile(name), pem("PRIVATE KEY", keys.getPrivate().getEncoded()));
        }
        Files.writeString(made.caFile(), authorities);
        return made;
    }

    private static Certificate selfSigned(String name, KeyPair keys, String signature) throws GeneralSecurityException {
        X500Principal subject = new X500Principal("CN=" + name + ",O=gq");
        ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
        return new X509CertificateBuilder()
                .setSubjectDn(subject)
                .setIssuerDn(subject)
                .setSerialNumber(new BigInteger(64, new SecureRandom()).add(BigInteger.ONE))
                .setNotValidBefore(now)
                .setNotValidAfter(now.plusDays(2))
                .addExtension(new SubjectAlternativeNamesExtension(
                        false, List.of(new GeneralName.DNSName("localhost"), new GeneralName.IPAddress("127.0.0.1"))))
                .addExtension(new BasicConstraintsExtension(true, true, -1))
                .setPublicKey(keys.getPublic())
                .setSigningKey(keys.getPrivate())
                .setSignatureAlgorithmName(signature)
                .build();
    }

    public Path certFile(String name) {
        return dir.resolve(name + ".crt");
    }

    public Path keyFile(String name) {
        return dir.resolve(name + ".key");
    }

    public Path caFile() {
        return dir.resolve("ca.crt");
    }

    public TlsFiles files(String name) {
        return new TlsFiles(name, certFile(name), keyFile(name), Optional.of(caFile()));
    }

    /** Replaces the PEM files in another set with those of the same names in this one. */
    public void copyOver(TestCertificates other) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dir, "*.{crt,key}")) {
            for (Path file : files) {
                Files.write(other.dir.resolve(file.getFileName()), Files.readAllBytes(file));
            }
        }
    }

    /** For a connection of the JDK's own that trusts all of these certificates and shows one of them. */
    public SSLContext context(String name) throws IOException, GeneralSecurityException {
        KeyStore anchors = emptyStore();
        try (InputStream in = Files.newInputStream(caFile())) {
            int count = 0;
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                anchors.setCertificateEntry("authority-" + count++, certificate);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(anchors);
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        KeyStore own = emptyStore();
        own.setEntry(name, entries.get(name), new KeyStore.PasswordProtection(PASSWORD));
        keys.init(own, PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static String pem(String type, byte[] bytes) {
        return "-----BEGIN " + type + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes)
                + "\n-----END " + type + "-----\n";
    }
}
