package io.gq.kafka.net;

import io.gq.core.service.Address;
import io.gq.core.tls.TlsFiles;
import io.gq.core.tls.TlsMaterial;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A port that speaks Kafka's protocol.
 *
 * @param advertised port 0 stands for the port that was bound
 */
public record KafkaListener(String name, Address bind, Address advertised, Optional<Tls> tls, ConnectionLimits limits) {

    /** Whether clients present a certificate. */
    public enum ClientAuth {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    /** Without a CA file, the system trust store verifies clients. */
    public record Tls(TlsFiles files, ClientAuth clientAuth) {

        /** Returns the context for each new connection, which follows the files when they are reloaded. */
        public Supplier<SslContext> contexts() {
            return files.context(material -> SslContextBuilder.forServer(material.key(), material.chain())
                    .sslProvider(SslProvider.JDK)
                    .trustManager(material.trustManagers())
                    .sessionTimeout(TlsMaterial.SESSION_TIMEOUT.toSeconds())
                    .clientAuth(
                            switch (clientAuth) {
                                case NONE -> io.netty.handler.ssl.ClientAuth.NONE;
                                case OPTIONAL -> io.netty.handler.ssl.ClientAuth.OPTIONAL;
                                case REQUIRED -> io.netty.handler.ssl.ClientAuth.REQUIRE;
                            })
                    .build());
        }
    }
}
