package io.gq.simulation.cluster;

import io.gq.amqp.AmqpFrontDoor;
import io.gq.amqp.AmqpListener;
import io.gq.amqp.net.AmqpEnvironment;
import io.gq.broker.config.Listener;
import io.gq.broker.config.TieringConfig;
import io.gq.broker.node.NodeNetwork;
import io.gq.broker.peer.Connector;
import io.gq.broker.service.ReadBuffers;
import io.gq.core.objects.ObjectStore;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.FrontDoor;
import io.gq.kafka.KafkaFrontDoor;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.net.KafkaListener;
import io.gq.raft.GroupHost;
import io.gq.raft.RaftConfig;
import io.gq.raft.RaftEnvironment;
import io.gq.raft.RaftNode;
import io.gq.raft.transport.IoThreads;
import io.gq.simulation.machine.WatchedRaft;
import io.gq.simulation.network.Caller;
import io.gq.simulation.network.Host;
import io.gq.simulation.network.ServiceDoor;
import io.gq.simulation.network.SimulatedServerBuilder;
import io.gq.simulation.world.SimulatedProcess;
import io.grpc.ServerBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** A broker's listeners and connections on the simulated network. */
record SimulatedNodeNetwork(
        WatchedRaft raft,
        IoThreads io,
        SimulatedProcess process,
        Host host,
        Executor meshThread,
        Optional<X509Certificate> certificate,
        ObjectStore objects)
        implements NodeNetwork {

    /** Each host runs one broker. */
    @Override
    public void requireFreePorts() {}

    @Override
    public Connector peers(Executor callbacks) {
        return new Caller(process, host, callbacks, certificate);
    }

    @Override
    public Connector mesh() {
        return peers(meshThread);
    }

    @Override
    public ServerBuilder<?> grpcServer(Listener listener) {
        return new SimulatedServerBuilder(
                process, host, listener.bind().port(), listener.tls().isPresent());
    }

    /** Overwrites a buffer when its loan closes, so that a client notices if the broker sends it afterwards. */
    @Override
    public ReadBuffers readBuffers(ByteBudget budget) {
        return (bytes, loan) -> {
            byte[] memory = new byte[bytes];
            loan.add(() -> Arrays.fill(memory, (byte) 0x55));
            return ByteBuffer.wrap(memory);
        };
    }

    @Override
    public FrontDoor kafkaDoor(
            KafkaEnvironment environment, List<KafkaListener> listeners, BooleanSupplier registered) {
        new ServiceDoor(process, environment.services()).open(host);
        return new KafkaFrontDoor(environment, io.listener(), io::inRound, listeners, registered);
    }

    @Override
    public FrontDoor amqpDoor(AmqpEnvironment environment, List<AmqpListener> listeners, BooleanSupplier registered) {
        return new AmqpFrontDoor(environment, io.listener(), listeners, registered);
    }

    @Override
    public GroupHost startRaft(RaftNode node, RaftConfig config, RaftEnvironment environment) throws IOException {
        return raft.start(node, config, environment);
    }

    @Override
    public ObjectStore openObjectStore(TieringConfig config) {
        return objects;
    }
}
