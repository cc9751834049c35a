package io.gq.raft.transport;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Supplies the TLS context for each new connection. Without contexts, connections are plaintext.
 *
 * @param server demands a certificate of who connects
 */
public record PeerTls(Optional<Supplier<SslContext>> client, Optional<Supplier<SslContext>> server) {

    /** Plaintext. */
    public static final PeerTls NONE = new PeerTls(Optional.empty(), Optional.empty());

    void addClient(Channel channel) {
        client.ifPresent(context -> channel.pipeline().addLast(context.get().newHandler(channel.alloc())));
    }

    void addServer(Channel channel) {
        server.ifPresent(context -> channel.pipeline().addLast(context.get().newHandler(channel.alloc())));
    }
}
