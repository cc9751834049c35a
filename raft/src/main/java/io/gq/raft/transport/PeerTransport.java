package io.gq.raft.transport;

import io.gq.core.NodeId;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one Raft server. To each peer it keeps one connection a lane for the appends of the groups, which are spread over
 * the lanes, and one for votes and other calls, so that these do not wait behind entries. Thread-safe.
 */
public final class PeerTransport implements RaftServerRpc, RaftServerAsynchronousProtocol {

    /** How long a peer may owe answers without giving any, where nothing else is wanted. */
    public static final Duration SILENCE_MAX = Duration.ofSeconds(5);

    private static final int CALLS = -1;

    /** Where a node's server of this kind listens now. */
    public interface Addresses {
        Optional<InetSocketAddress> find(NodeId node);

        /** Runs after each change, until unlistened. */
        void listen(Runnable changed);

        void unlisten(Runnable changed);
    }

    /**
     * @param name of the server's kind, for messages
     * @param bindPort 0 takes a free one
     * @param nodes the node of a peer id
     * @param callTimeout of votes and other calls; a vote gets longer while it has {@link Support}
     * @param silenceMax how long a peer may owe answers without giving any
     */
    public record Setup(
            String name,
            String bindHost,
            int bindPort,
            Addresses addresses,
            Function<String, NodeId> nodes,
            PeerTls tls,
            IoThreads threads,
            Duration callTimeout,
            Duration silenceMax,
            Duration electionTimeoutMin) {

        /** The resolution in which silence is measured. */
        Duration tick() {
            return Duration.ofMillis(Math.min(silenceMax.toMillis() / 5, electionTimeoutMin.toMillis() / 2));
        }
    }

    private record Lane(NodeId node, int number) {}

    private final Setup setup;
    private final RpcType type;
    private final PeerServer server;
    private final Predicate<AppendEntriesRequestProto> mayWait;
    private final CommitNotice.Listener commits;
    private final Suspension.Followers followers;
    private final Map<Lane, PeerLink> links = new ConcurrentHashMap<>();
    private final Set<PeerConnection> connections = ConcurrentHashMap.newKeySet();
    private final Support support;
    private final LongAdder voteRequests = new LongAdder();
    private final ChannelGroup accepted = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final Runnable onAddresses = this::addressesChanged;
    private volatile @Nullable Channel listening;
    private volatile boolean closed;

    /**
     * @param server who answers what comes in
     * @param mayWait whether the server may hold up the thread that hands it the append; asked on an event loop
     */
    public PeerTransport(
            Setup setup,
            RpcType type,
            PeerServer server,
            Predicate<AppendEntriesRequestProto> mayWait,
            CommitNotice.Listener commits,
            Suspension.Followers followers) {
        this.setup = setup;
        this.type = type;
        this.server = server;
        this.mayWait = mayWait;
        this.commits = commits;
        this.followers = followers;
        this.support = new Support(setup.electionTimeoutMin(), setup.nodes(), connections);
    }

    public Support support() {
        return support;
    }

    /** How many requests for a vote or a pre-vote have arrived. */
    public long voteRequests() {
        return voteRequests.sum();
    }

    private void addressesChanged() {
        links.values().forEach(PeerLink::addressChanged);
    }

    @Override
    public RpcType getRpcType() {
        return type;
    }

    @Override
    public void start() throws IOException {
        ServerBootstrap bootstrap = setup.threads()
                .listener()
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true) // of a host that is gone we would not hear
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accepted.add(channel);
                        setup.tls().addServer(channel);
                        PeerConnection connection = new PeerConnection(
                                server,
                                mayWait,
                                commits,
                                followers,
                                setup.threads(),
                                new Silence(setup.tick()),
                                peer -> support.isSlow(setup.nodes().apply(peer.toStringUtf8())),
                                voteRequests,
                                channel,
                                connections::remove);
                        connections.add(connection);
                        channel.pipeline().addLast(connection);
                    }
                });
        try {
            listening = bootstrap
                    .bind(setup.bindHost(), setup.bindPort())
                    .syncUninterruptibly()
                    .channel();
        } catch (Exception e) { // Netty throws the IOException of the bind undeclared
            throw e instanceof IOException io ? io : new IOException(e);
        }
        setup.addresses().listen(onAddresses);
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        Channel channel = listening;
        return channel == null
                ? InetSocketAddress.createUnresolved(setup.bindHost(), setup.bindPort())
                : (InetSocketAddress) channel.localAddress();
    }

    /**
     * Whether appends of the node may still come in: a connection over which some came is open, or what it brought has not been handed to
     * the server yet. For any thread.
     */
    public boolean hears(NodeId node) {
        for (PeerConnection connection : connections) {
            ByteString sender = connection.sender();
            if (sender != null && setup.nodes().apply(sender.toStringUtf8()).equals(node)) {
                return true;
            }
        }
        return false;
    }

    /** The group takes appends now, which its leader would otherwise find out only with its next probe. */
    public void opened(RaftGroupId group) {
        connections.forEach(connection -> connection.opened(group));
    }

    /** The node is there again after a silence: connections over which it has owed answers for a while are made anew. */
    public void reconnect(NodeId node) {
        links.forEach((lane, link) -> {
            if (lane.node().equals(node)) {
                link.renewWhereStuck();
            }
        });
    }

    public boolean isBacklogged(NodeId node) {
        return links.entrySet().stream()
                .anyMatch(link ->
                        link.getKey().node().equals(node) && link.getValue().isBacklogged());
    }

    /** The connection that carries the group's appends to the peer. */
    public PeerLink link(RaftPeerId peer, Object group) {
        return link(
                setup.nodes().apply(peer.toString()),
                Math.floorMod(group.hashCode(), setup.threads().lanes()));
    }

    private PeerLink link(NodeId node, int number) {
        PeerLink link = links.computeIfAbsent(
                new Lane(node, number),
                lane -> new PeerLink(
                        setup.name() + " server of node " + node,
                        setup.threads().loop(Math.max(0, number)),
                        () -> setup.addresses().find(node),
                        setup.tls(),
                        setup.threads()::connector,
                        setup.silenceMax(),
                        setup.tick(),
                        () -> support.isSlow(node)));
        if (closed) {
            link.close();
        }
        return link;
    }

    /** Sends a notice or a piece of a snapshot; the reply comes on some event loop. */
    public void installSnapshot(RaftPeerId peer, InstallSnapshotRequestProto request, PeerLink.Reply reply) {
        calls(peer).call(Frame.INSTALL_SNAPSHOT, request, reply);
    }

    private PeerLink calls(RaftPeerId peer) {
        return link(setup.nodes().apply(peer.toString()), CALLS);
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return await(requestVoteAsync(request));
    }

    /** Completes on an event loop. */
    public CompletableFuture<RequestVoteReplyProto> requestVoteAsync(RequestVoteRequestProto request) {
        return call(request.getServerRequest(), Frame.VOTE, request, RequestVoteReplyProto.parser());
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return await(call(
                request.getServerRequest(), Frame.START_ELECTION, request, StartLeaderElectionReplyProto.parser()));
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return await(
                call(request.getServerRequest(), Frame.INSTALL_SNAPSHOT, request, InstallSnapshotReplyProto.parser()));
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return await(appendEntriesAsync(request));
    }

    @Override
    public RaftServerAsynchronousProtocol async() {
        return this;
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request) {
        return call(request.getServerRequest(), Frame.APPEND, request, AppendEntriesReplyProto.parser());
    }

    @Override
    public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request) {
        return call(request.getServerRequest(), Frame.READ_INDEX, request, ReadIndexReplyProto.parser());
    }

    private <M> CompletableFuture<M> call(
            RaftRpcRequestProto header, byte kind, MessageLite request, Parser<M> answers) {
        CompletableFuture<M> result = new CompletableFuture<>();
        RaftPeerId peer = peer(header.getReplyId());
        PeerLink link = calls(peer);
        link.call(kind, request, new PeerLink.Reply() {
            @Override
            public void answered(byte[] body) {
                try {
                    result.complete(Frame.decode(answers, body));
                } catch (IOException e) {
                    result.completeExceptionally(e);
                }
            }

            @Override
            public void failed(IOException cause) {
                result.completeExceptionally(cause);
            }
        });
        expireLater(result, peer, link, kind == Frame.VOTE ? support.limitMs() : 0);
        return result;
    }

    /** A vote that is given up is still granted and synced, so a slow voter would work for nobody. */
    private void expireLater(CompletableFuture<?> result, RaftPeerId peer, PeerLink link, long supportLeftMs) {
        long timeoutMs = setup.callTimeout().toMillis();
        Runnable expiry = () -> {
            if (supportLeftMs > timeoutMs && support.covers(peer, link)) {
                expireLater(result, peer, link, supportLeftMs - timeoutMs);
            } else {
                result.completeExceptionally(new TimeoutException());
            }
        };
        ScheduledFuture<?> timer = link.loop().schedule(expiry, timeoutMs, TimeUnit.MILLISECONDS);
        CompletableFuture<?> unused = result.whenComplete((message, failure) -> timer.cancel(false));
    }

    private static RaftPeerId peer(ByteString id) {
        return RaftPeerId.valueOf(id);
    }

    private static <M> M await(CompletableFuture<M> result) throws IOException {
        try {
            return result.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException("interrupted").initCause(e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            throw cause instanceof IOException io
                    ? io
                    : new IOException(
                            cause instanceof TimeoutException ? "the request timed out" : "call failed", cause);
        }
    }

    /** Peers are found by their node. */
    @Override
    public void addRaftPeers(java.util.Collection<RaftPeer> peers) {}

    /** Connections are made anew by themselves. */
    @Override
    public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {}

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // connections end by themselves
    public void close() {
        closed = true;
        setup.addresses().unlisten(onAddresses);
        Channel channel = listening;
        if (channel != null) {
            channel.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
        }
        accepted.close();
        links.values().forEach(PeerLink::close);
    }
}
