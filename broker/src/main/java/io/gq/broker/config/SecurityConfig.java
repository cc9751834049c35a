package io.gq.broker.config;

import io.gq.core.security.SecurityMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The security settings. The mode and the password file take effect once; after that, the controller's state applies. */
public record SecurityConfig(SecurityMode mode, Optional<Path> adminPasswordFile, OidcConfig oidc) {

    /** What {@link #securesPeers} requires, for messages. */
    public static final String PEER_REQUIREMENTS =
            "peer_identities, and protocol: tls with a tls.ca_file on the listeners grpc, raft,"
                    + " raft_replicated and controller; see docs/security/access.md";

    /** Whether brokers authenticate each other everywhere. Otherwise a client could pose as one. */
    public static boolean securesPeers(List<Listener> listeners) {
        return Stream.concat(
                        listeners.stream().filter(Listener::grpc).limit(1),
                        listeners.stream().filter(Listener::raft))
                .allMatch(
                        listener -> listener.tls().flatMap(ListenerTls::caFile).isPresent());
    }
}
