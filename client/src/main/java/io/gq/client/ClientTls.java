package io.gq.client;

import java.nio.file.Path;
import java.util.Optional;

/**
 * TLS settings of a client. The files are in PEM format and are read when the client is built.
 *
 * @param caFile the certificate authorities to trust, or empty to use the system trust store
 * @param certFile the client certificate for mutual TLS; must be given together with {@code keyFile}
 * @param keyFile the PKCS#8 private key of {@code certFile}
 */
public record ClientTls(Optional<Path> caFile, Optional<Path> certFile, Optional<Path> keyFile) {

    public ClientTls {
        if (certFile.isPresent() != keyFile.isPresent()) {
            throw new IllegalArgumentException("tls: certificate " + named(certFile) + ", key " + named(keyFile)
                    + " (expected: both or none of them)");
        }
    }

    /** Uses the system trust store and presents no client certificate. */
    public static ClientTls ofMachine() {
        return new ClientTls(Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Trusts the certificate authorities in the given file and presents no client certificate. */
    public static ClientTls trusting(Path caFile) {
        return new ClientTls(Optional.of(caFile), Optional.empty(), Optional.empty());
    }

    /** Returns a copy of these settings that presents a client certificate (mutual TLS). */
    public ClientTls showing(Path newCertFile, Path newKeyFile) {
        return new ClientTls(caFile, Optional.of(newCertFile), Optional.of(newKeyFile));
    }

    private static String named(Optional<Path> file) {
        return file.map(Path::toString).orElse("none");
    }
}
