package io.gq.kafka.net;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.Address;
import io.gq.core.service.Principal;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/**
 * A port that speaks Kafka's protocol.
 *
 * @param advertised port 0 stands for the port that was bound
 * @param authenticator returns the principal of a client with that verified certificate, or throws a {@link BrokerException} if it may
 *     not connect
 */
public record KafkaListener(
        String name,
        Address bind,
        Address advertised,
        Optional<Tls> tls,
        ConnectionLimits limits,
        Function<Optional<X509Certificate>, Principal> authenticator) {

    /** Whether clients present a certificate. */
    public enum ClientAuth {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    /** PEM files. Without a CA file, the system trust store verifies clients. */
    public record Tls(Path certFile, Path keyFile, Optional<Path> caFile, ClientAuth clientAuth) {}

    /** @throws BrokerException INVALID_CONFIG if the PEM files cannot be loaded */
    public Optional<SslContext> loadTls() {
        return tls.map(this::load);
    }

    private SslContext load(Tls files) {
        try {
            SslContextBuilder builder = SslContextBuilder.forServer(
                            files.certFile().toFile(), files.keyFile().toFile())
                    .clientAuth(
                            switch (files.clientAuth()) {
                                case NONE -> io.netty.handler.ssl.ClientAuth.NONE;
                                case OPTIONAL -> io.netty.handler.ssl.ClientAuth.OPTIONAL;
                                case REQUIRED -> io.netty.handler.ssl.ClientAuth.REQUIRE;
                            });
            files.caFile().ifPresent(ca -> builder.trustManager(ca.toFile()));
            return builder.build();
        } catch (SSLException | IllegalArgumentException e) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG, "cannot load the PEM files of listeners." + name + ".tls: " + e, e);
        }
    }
}
