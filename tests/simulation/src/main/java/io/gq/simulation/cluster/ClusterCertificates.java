package io.gq.simulation.cluster;

import io.gq.simulation.workload.admin.Superuser;
import io.gq.testing.TestCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The certificates and the password file of a secured cluster. They are real files, which the brokers' settings name, and affect no history. */
public final class ClusterCertificates {

    private static final String BROKER = "broker";

    private final Path directory;
    private @Nullable TestCertificates certificates;

    /** The files are created in the directory on first use. */
    public ClusterCertificates(Path directory) {
        this.directory = directory;
    }

    X509Certificate broker() {
        return certificates().files(BROKER).current().certificate();
    }

    X509Certificate admin() {
        return certificates().files(Superuser.NAME).current().certificate();
    }

    List<String> settings() {
        List<String> settings = new ArrayList<>(List.of(
                "security.mode=enforced",
                "security.admin_password_file=" + passwordFile(),
                "peer_identities=" + BROKER));
        for (String listener : List.of("grpc", "raft", "raft_replicated", "controller")) {
            String prefix = "listeners." + listener;
            settings.add(prefix + ".protocol=tls");
            settings.add(prefix + ".tls.cert_file=" + certificates().certFile(BROKER));
            settings.add(prefix + ".tls.key_file=" + certificates().keyFile(BROKER));
            settings.add(prefix + ".tls.ca_file=" + certificates().caFile());
        }
        settings.add("listeners.grpc.tls.client_auth=optional");
        return settings;
    }

    /** Deletes the directory. */
    public void delete() {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
            Files.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path passwordFile() {
        return directory.resolve("admin.password");
    }

    private TestCertificates certificates() {
        if (certificates == null) {
            try {

                Files.writeString(passwordFile(), Superuser.PASSWORD);
                // Each start of a broker matches keys to certificates, which only for RSA needs no signature.
                certificates = TestCertificates.make("RSA", directory, BROKER, Superuser.NAME);
            } catch (IOException | GeneralSecurityException e) {
                throw new IllegalStateException("Cannot create certificates in " + directory + ".", e);
            }
        }
        return certificates;
    }
}
