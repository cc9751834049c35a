package io.gq.broker.grpc;

import io.gq.broker.config.ListenerTls;
import io.gq.core.BrokerException;
import io.gq.core.tls.TlsFiles;
import io.gq.core.tls.TlsMaterial;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;

/** Certificates of a listener in the form gRPC takes: for its server, and for calls from broker to broker. */
public final class TlsContexts {

    private TlsContexts() {}

    /** @throws BrokerException INVALID_CONFIG if the certificate cannot be used */
    public static SslContext server(TlsFiles files, ListenerTls.ClientAuth clientAuth) {
        return new ReloadingSslContext(files.context(
                material -> GrpcSslContexts.configure(SslContextBuilder.forServer(material.key(), material.chain()))
                        .trustManager(material.trustManagers())
                        .sessionTimeout(TlsMaterial.SESSION_TIMEOUT.toSeconds())
                        .clientAuth(
                                switch (clientAuth) {
                                    case NONE -> ClientAuth.NONE;
                                    case OPTIONAL -> ClientAuth.OPTIONAL;
                                    case REQUIRED -> ClientAuth.REQUIRE;
                                })
                        .build()));
    }

    /** For calls to another broker, to which it presents this broker's certificate. */
    public static SslContext client(TlsFiles files) {
        return new ReloadingSslContext(files.context(material -> GrpcSslContexts.forClient()
                .keyManager(material.key(), material.chain())
                .trustManager(material.trustManagers())
                .build()));
    }
}
