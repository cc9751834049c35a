package io.gq.objects;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Trusts the CAs in a PEM file in addition to Java's, because a private server may be used together with Amazon's STS. */
final class CaFile {

    private CaFile() {}

    /** @param setting names the file's source in errors */
    static TrustManager[] trustManagers(String setting, Path file) {
        List<Certificate> trusted = new ArrayList<>(read(setting, file));
        try {
            for (TrustManager manager : managers(null)) {
                if (manager instanceof X509TrustManager defaults) {
                    trusted.addAll(List.of(defaults.getAcceptedIssuers()));
                }
            }
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < trusted.size(); i++) {
                store.setCertificateEntry("ca" + i, trusted.get(i));
            }
            return managers(store);
        } catch (GeneralSecurityException | IOException e) {
            throw new StoreSettingsException("Cannot load Java's trust store: " + e.getMessage());
        }
    }

    private static Collection<? extends Certificate> read(String setting, Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            Collection<? extends Certificate> certificates =
                    CertificateFactory.getInstance("X.509").generateCertificates(in);
            if (!certificates.isEmpty()) {
                return certificates;
            }
        } catch (IOException | CertificateException e) {
            // reported below
        }
        throw new StoreSettingsException(
                setting + " or AWS_CA_BUNDLE: " + file + " (expected: a readable file with PEM certificates)");
    }

    private static TrustManager[] managers(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }
}
