package io.gq.broker.node;

import io.gq.amqp.AmqpListener;
import io.gq.amqp.net.AmqpEnvironment;
import io.gq.broker.config.Listener;
import io.gq.broker.config.TieringConfig;
import io.gq.broker.peer.Connector;
import io.gq.broker.service.ReadBuffers;
import io.gq.core.objects.ObjectStore;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.FrontDoor;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.net.KafkaListener;
import io.gq.raft.GroupHost;
import io.gq.raft.RaftConfig;
import io.gq.raft.RaftEnvironment;
import io.gq.raft.RaftNode;
import io.grpc.ServerBuilder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** A broker's listeners and its connections to other brokers, including Raft's. Thread-safe. */
public interface NodeNetwork {

    /** @throws io.gq.core.BrokerException ADDRESS_IN_USE or INVALID_CONFIG for the first listener that cannot be opened */
    void requireFreePorts();

    /** @param callbacks runs the callbacks of calls */
    Connector peers(Executor callbacks);

    /** For small calls whose callbacks are short steps. The event loops send them and read the responses, which wakes no other thread. */
    default Connector peersInRounds(Executor rounds) {
        return peers(rounds);
    }

    /** For the liveness mesh, whose callbacks run on {@link NodeThreads#mesh}. */
    Connector mesh();

    /** A builder that has the listener's address, TLS and connection limits, but no services. */
    ServerBuilder<?> grpcServer(Listener listener);

    /** Returns memory that the listeners can send without a copy, and charges it to the budget. */
    ReadBuffers readBuffers(ByteBudget budget);

    /** @param registered whether the broker has registered with the controller */
    FrontDoor kafkaDoor(KafkaEnvironment environment, List<KafkaListener> listeners, BooleanSupplier registered);

    /** @param registered whether the broker has registered with the controller */
    FrontDoor amqpDoor(AmqpEnvironment environment, List<AmqpListener> listeners, BooleanSupplier registered);

    /**
     * Starts a Raft server without groups.
     *
     * @throws io.gq.core.BrokerException ADDRESS_IN_USE if its port is taken, INVALID_CONFIG if its certificates cannot be used
     */
    GroupHost startRaft(RaftNode node, RaftConfig config, RaftEnvironment environment) throws IOException;

    /** Returns the store of tiered topics, without contacting it. */
    ObjectStore openObjectStore(TieringConfig config) throws IOException;
}
