package io.gq.broker;

import io.gq.broker.admin.KafkaAdmin;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.Listener;
import io.gq.broker.config.ServerConfig;
import io.gq.broker.metrics.KafkaMeters;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.core.service.Address;
import io.gq.core.service.FetchService;
import io.gq.core.service.FrontDoor;
import io.gq.kafka.api.KafkaConfig;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.net.ConnectionLimits;
import io.gq.kafka.net.KafkaListener;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Builds the Kafka front door from a broker's settings. */
final class NodeKafka {
    private NodeKafka() {}

    /** Returns empty if no listener serves Kafka clients. */
    static Optional<FrontDoor> frontDoor(BrokerRuntime runtime, NodeState state, NodeServices node) {
        List<KafkaListener> listeners = runtime.config().listeners().stream()
                .filter(Listener::kafka)
                .map(listener -> listener(runtime, listener))
                .toList();
        if (listeners.isEmpty()) {
            return Optional.empty();
        }
        KafkaEnvironment env = new KafkaEnvironment(
                runtime.nanoClock(),
                runtime.clock(),
                runtime.random(),
                runtime.scheduler(),
                runtime.threads().serving(),
                node.services(),
                admin(state, node.real()),
                node.real().security(),
                new KafkaEnvironment.DryRuns(
                        node.dryRun().services(),
                        admin(state, node.dryRun()),
                        node.dryRun().security()),
                state.connections(),
                node.quotas().rates(),
                () -> handlerConfig(runtime.live().current()),
                new KafkaMeters(runtime.metrics(), runtime.config().rack()));

        return Optional.of(runtime.network().kafkaDoor(env, listeners, registered(state)));
    }

    static BooleanSupplier registered(NodeState state) {
        return () -> state.member()
                .get()
                .filter(joined -> joined.registration().registered())
                .isPresent();
    }

    private static KafkaAdmin admin(NodeState state, OfferedServices offered) {
        return new KafkaAdmin(
                offered.security().authorizer(),
                state.images(),
                state.newPartitions(),
                offered.operators().replicas());
    }

    private static KafkaConfig handlerConfig(BrokerConfig config) {
        return new KafkaConfig(
                config.kafka().autoCreateTopics(),
                config.produce().timeoutMax(),
                config.produce().connectionBytesMax().bytes(),
                config.fetch().waitMax(),
                Math.min(config.fetch().responseBytesMax().toIntExact(), FetchService.ANSWER_BYTES_MAX),
                config.fetch().partitionBytesMax().toIntExact(),
                config.fetch().sessionBytesMax().bytes(),
                config.topics().partitions(),
                config.topics().replicas(),
                config.topics().retention());
    }

    private static KafkaListener listener(BrokerRuntime runtime, Listener listener) {
        BrokerConfig config = runtime.config();
        ServerConfig server = config.server();
        return new KafkaListener(
                listener.name(),
                new Address(listener.bind().host(), listener.bind().port()),
                new Address(listener.advertised().host(), listener.advertised().port()),
                tls(runtime, listener),
                new ConnectionLimits(
                        server.connectionsMax(),
                        config.kafka().requestBytesMax().toIntExact(),
                        server.connectionIdleTimeout(),
                        server.handshakeTimeout()));
    }

    static Optional<KafkaListener.Tls> tls(BrokerRuntime runtime, Listener listener) {
        return runtime.certificates()
                .of(listener)
                .map(files -> new KafkaListener.Tls(
                        files,
                        KafkaListener.ClientAuth.valueOf(
                                listener.tls().orElseThrow().clientAuth().name())));
    }
}
