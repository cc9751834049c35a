package io.gq.broker.config;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A place where the node takes connections. {@code raft}, {@code raft_replicated}, {@code controller} and {@code http} serve what their
 * name says; every other listener serves its {@code api}.
 *
 * @param bind where to listen
 * @param advertised what others are told to connect to; its port is the one bound where that was picked by the system
 * @param tls present exactly where the protocol is TLS
 * @param insecure allows this listener to be reachable from other machines in plaintext
 */
public record Listener(
        String name,
        HostPort bind,
        HostPort advertised,
        Protocol protocol,
        Optional<ListenerTls> tls,
        boolean insecure,
        Api api) {

    public static final String RAFT = "raft";
    public static final String RAFT_REPLICATED = "raft_replicated";
    public static final String CONTROLLER = "controller";
    public static final String HTTP = "http";
    public static final String GRPC = "grpc";

    /** The conventional name of the Kafka listener. It has no meaning by itself: released settings may use it for gRPC. */
    public static final String KAFKA = "kafka";

    /** The conventional name of the AMQP listener, likewise. */
    public static final String AMQP = "amqp";

    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]{0,31}");

    /** The protocol that clients use. */
    public enum Api {
        GRPC,
        KAFKA,
        AMQP
    }

    /** What is spoken below the application's own protocol. */
    public enum Protocol {
        PLAINTEXT,
        TLS
    }

    public Listener {
        new Checks("listeners." + name + ".")
                .that(
                        NAME.matcher(name).matches(),
                        "name",
                        name,
                        "1 to 32 characters of [a-z0-9_], starting with a letter")
                .that(
                        !advertised.wildcard(),
                        "advertised",
                        advertised,
                        "an address others can connect to, because bind is a wildcard")
                .that(
                        (protocol == Protocol.TLS) == tls.isPresent(),
                        "protocol",
                        protocol,
                        "tls with tls.cert_file and tls.key_file, or plaintext without them")
                .done();
    }

    public boolean grpc() {
        return api == Api.GRPC && !raft() && !name.equals(HTTP);
    }

    public boolean amqp() {
        return api == Api.AMQP;
    }

    public boolean kafka() {
        return api == Api.KAFKA;
    }

    /** True where the members of Raft groups talk to each other, and nobody else to them. */
    public boolean raft() {
        return name.equals(RAFT) || name.equals(RAFT_REPLICATED) || name.equals(CONTROLLER);
    }
}
