package io.gq.core.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;

/**
 * One version of a listener's PEM files.
 *
 * @param chain the listener's certificate, followed by its intermediate certificates
 * @param authorities the certificates to trust, or empty for the system trust store
 */
public record TlsMaterial(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {

    /** How long a client may resume a session without presenting its certificate again. */
    public static final Duration SESSION_TIMEOUT = Duration.ofHours(1);

    public TlsMaterial {
        chain = List.copyOf(chain);
        authorities = List.copyOf(authorities);
    }

    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** The time at which the certificate, an intermediate one or their authority expires, whichever is first. */
    public Instant expiry() {
        X500Principal issuer = chain.get(chain.size() - 1).getIssuerX500Principal();
        Stream<X509Certificate> authority = authorities.stream()
                .filter(candidate -> candidate.getSubjectX500Principal().equals(issuer))
                .max(Comparator.comparing(TlsMaterial::notAfter))
                .stream();
        return Stream.concat(chain.stream(), authority)
                .map(TlsMaterial::notAfter)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    @SuppressWarnings("JavaUtilDate") // certificates offer no other type
    private static Instant notAfter(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    public KeyManagerFactory keyManagers() throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        store.setKeyEntry("key", key, new char[0], chain.toArray(X509Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, new char[0]);
        return factory;
    }

    public TrustManagerFactory trustManagers() throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        for (int i = 0; i < authorities.size(); i++) {
            store.setCertificateEntry("authority-" + i, authorities.get(i));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(authorities.isEmpty() ? null : store);
        return factory;
    }

    /** Whether a listener with the same authorities would accept this certificate from a client. */
    public boolean trustsItself() {
        try {
            ((X509TrustManager) trustManagers().getTrustManagers()[0])
                    .checkClientTrusted(chain.toArray(X509Certificate[]::new), key.getAlgorithm());
            return true;
        } catch (GeneralSecurityException | IOException e) {
            return false;
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return certificate().getSubjectX500Principal().getName();
    }
}
