package io.gq.broker;

import io.gq.amqp.AmqpListener;
import io.gq.amqp.net.AmqpEnvironment;
import io.gq.broker.amqp.AmqpMeters;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.Listener;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.core.service.Address;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.FrontDoor;
import io.gq.kafka.net.KafkaListener;
import java.util.List;
import java.util.Optional;

/** Builds the AMQP front door from a broker's settings. */
final class NodeAmqpListeners {

    private static final long HELD_BYTES_MAX = 128 << 20;

    private NodeAmqpListeners() {}

    /** Returns empty if no listener serves AMQP clients. */
    static Optional<FrontDoor> frontDoor(BrokerRuntime runtime, NodeState state, NodeServices node) {
        BrokerConfig config = runtime.config();
        List<AmqpListener> listeners = config.listeners().stream()
                .filter(Listener::amqp)
                .map(listener -> new AmqpListener(
                        listener.name(),
                        new Address(listener.bind().host(), listener.bind().port()),
                        new Address(
                                listener.advertised().host(),
                                listener.advertised().port()),
                        NodeKafka.tls(runtime, listener).map(KafkaListener.Tls::contexts),
                        config.server().connectionsMax()))
                .toList();
        if (listeners.isEmpty()) {
            return Optional.empty();
        }
        AmqpEnvironment env = new AmqpEnvironment(
                node.amqp(),
                runtime.nanoClock(),
                runtime.scheduler(),
                runtime.threads().rounds(),
                runtime.threads().serving(),
                node.real().security().authentication(),
                state.connections(),
                node.quotas().rates(),
                node.services().budgets().produce(),
                new ByteBudget(HELD_BYTES_MAX),
                config.maxMessageSize().toIntExact(),
                config.server().handshakeTimeout(),
                new AmqpMeters(runtime.metrics(), state.images(), node.amqp()::memoryBytes));
        return Optional.of(runtime.network().amqpDoor(env, listeners, NodeKafka.registered(state)));
    }
}
