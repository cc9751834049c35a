package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.tls.TlsFiles;
import io.gq.core.tls.TlsMaterial;
import io.gq.raft.transport.PeerTls;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * How the servers of a cluster authenticate each other: both sides of a connection present a certificate.
 *
 * @param files this server's certificate, which must be valid for servers and clients, and the authorities of the cluster's servers
 * @param member whether the holder of a certificate, signed by one of these, is a server of the cluster. Asked on both sides, in place of
 *     comparing host names: Raft knows its members by node id, wherever they listen. The result may change, and
 *     a former member is disconnected within a second
 */
public record RaftTls(TlsFiles files, Predicate<X509Certificate> member) {

    /**
     * Selects the JDK's provider, because Netty would otherwise use the native one that gRPC brings along.
     *
     * @throws BrokerException INVALID_CONFIG if the certificate cannot be used
     */
    PeerTls contexts() {
        Supplier<SslContext> server =
                files.context(material -> SslContextBuilder.forServer(material.key(), material.chain())
                        .sslProvider(SslProvider.JDK)
                        .trustManager(MemberTrust.of(material, member))
                        .clientAuth(ClientAuth.REQUIRE)
                        .sessionTimeout(TlsMaterial.SESSION_TIMEOUT.toSeconds())
                        .build());
        Supplier<SslContext> client = files.context(material -> SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .keyManager(material.key(), material.chain())
                .trustManager(MemberTrust.of(material, member))
                .endpointIdentificationAlgorithm(null) // members are known by their names in the certificate
                .build());
        return new PeerTls(Optional.of(client), Optional.of(server), member);
    }
}
