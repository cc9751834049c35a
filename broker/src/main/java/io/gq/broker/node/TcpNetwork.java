package io.gq.broker.node;

import io.gq.amqp.AmqpFrontDoor;
import io.gq.amqp.AmqpListener;
import io.gq.amqp.net.AmqpEnvironment;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.Listener;
import io.gq.broker.config.TieringConfig;
import io.gq.broker.grpc.NettyServers;
import io.gq.broker.grpc.TlsContexts;
import io.gq.broker.peer.Connector;
import io.gq.broker.peer.NettyConnector;
import io.gq.broker.service.ReadBuffers;
import io.gq.broker.tls.Certificates;
import io.gq.core.objects.ObjectStore;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.FrontDoor;
import io.gq.kafka.KafkaFrontDoor;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.net.KafkaListener;
import io.gq.raft.GroupHost;
import io.gq.raft.RaftConfig;
import io.gq.raft.RaftEnvironment;
import io.gq.raft.RaftHost;
import io.gq.raft.RaftNode;
import io.gq.raft.transport.SystemIoThreads;
import io.grpc.ServerBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** This machine's network, through Netty and Ratis. */
record TcpNetwork(BrokerConfig config, Certificates certificates, RuntimeThreads threads) implements NodeNetwork {

    @Override
    public void requireFreePorts() {
        FreePorts.require(config);
    }

    @Override
    public Connector peers(Executor callbacks) {
        return peers(callbacks, threads.raftIo().callLoops());
    }

    @Override
    public Connector peersInRounds(Executor rounds) {
        return peers(rounds, threads.raftIo().loops());
    }

    private Connector peers(Executor callbacks, EventLoopGroup loops) {
        return NettyConnector.forCalls(
                callbacks,
                peerTls(),
                new NettyConnector.Loops(loops, threads.raftIo().clientChannelType()));
    }

    @Override
    public Connector mesh() {
        return NettyConnector.forMesh(threads.mesh(), peerTls(), RuntimeThreads.prompt("gq-mesh-io"));
    }

    /** Brokers call each other on their first gRPC listener. */
    private Optional<SslContext> peerTls() {
        return certificates.of(config.grpcListeners().get(0)).map(TlsContexts::client);
    }

    @Override
    public ServerBuilder<?> grpcServer(Listener listener) {
        return new NettyServers(config.server(), certificates, threads.raftIo()).builder(listener);
    }

    @Override
    public ReadBuffers readBuffers(ByteBudget budget) {
        return new PooledReadBuffers(ByteBufAllocator.DEFAULT, budget);
    }

    @Override
    public FrontDoor kafkaDoor(
            KafkaEnvironment environment, List<KafkaListener> listeners, BooleanSupplier registered) {
        SystemIoThreads io = threads.raftIo();
        return new KafkaFrontDoor(environment, io.listener(), io::inRound, listeners, registered);
    }

    @Override
    public FrontDoor amqpDoor(AmqpEnvironment environment, List<AmqpListener> listeners, BooleanSupplier registered) {
        return new AmqpFrontDoor(environment, threads.raftIo().listener(), listeners, registered);
    }

    @Override
    public GroupHost startRaft(RaftNode node, RaftConfig raftConfig, RaftEnvironment environment) throws IOException {
        return RaftHost.start(node, raftConfig, environment, threads.raftIo());
    }

    @Override
    public ObjectStore openObjectStore(TieringConfig config) throws IOException {
        return TieringStores.open(config);
    }
}
