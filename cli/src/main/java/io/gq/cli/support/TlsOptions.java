package io.gq.cli.support;

import io.gq.client.ClientTls;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** How a command talks to brokers whose gRPC listener speaks TLS. Without any of these it talks in plaintext. */
public final class TlsOptions {

    private static final String OF_MACHINE = "system";

    @Option(
            names = "--tls-ca",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE|system",
            defaultValue = "${env:GQ_TLS_CA:-}",
            description = "Connect with TLS and verify brokers against this CA file (PEM), or"
                    + " against the system trust store (environment: GQ_TLS_CA).")
    String ca = "";

    @Option(
            names = "--tls-cert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            defaultValue = "${env:GQ_TLS_CERT:-}",
            description = "Client certificate for mutual TLS, in PEM format (environment: GQ_TLS_CERT).")
    String cert = "";

    @Option(
            names = "--tls-key",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            defaultValue = "${env:GQ_TLS_KEY:-}",
            description = "Private key of the client certificate, in PKCS#8 PEM format (environment: GQ_TLS_KEY).")
    String key = "";

    /** The builder, set up as asked for. */
    public GqClient.Builder apply(GqClient.Builder client) {
        if (ca.isEmpty() && cert.isEmpty() && key.isEmpty()) {
            return client;
        }
        ClientTls tls = new ClientTls(ca.equals(OF_MACHINE) ? Optional.empty() : file(ca), file(cert), file(key));
        tls.caFile().ifPresent(file -> check("--tls-ca", file));
        tls.certFile().ifPresent(file -> check("--tls-cert", file));
        tls.keyFile().ifPresent(file -> check("--tls-key", file));
        return client.tls(tls);
    }

    private static Optional<Path> file(String name) {
        return Optional.of(name).filter(n -> !n.isEmpty()).map(Path::of);
    }

    private static void check(String option, Path file) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new GqException(ErrorCode.INVALID_CONFIG, option + ": " + file + " (expected: a readable file)");
        }
    }
}
