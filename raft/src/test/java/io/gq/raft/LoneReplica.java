package io.gq.raft;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.raft.transport.PeerServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/** One replica of a group of three whose other members are played by the test. It never stands for election by itself. */
public final class LoneReplica implements AutoCloseable {

    public static final PeerId SECOND = new PeerId(new NodeId(2), TestCluster.incarnation(2));
    public static final PeerId THIRD = new PeerId(new NodeId(3), TestCluster.incarnation(3));

    final TestCluster cluster;
    public final TestCluster.Host host;
    public final GroupId group = TestCluster.newGroup();

    public LoneReplica(Path directory) throws IOException {
        this(
                directory,
                TestCluster.quickConfig()
                        .withElectionTimeout(Duration.ofMinutes(5), Duration.ofMinutes(6))
                        .withFirstElectionTimeout(Duration.ofMinutes(5), Duration.ofMinutes(6)));
    }

    public LoneReplica(Path directory, RaftConfig config) throws IOException {
        cluster = new TestCluster(directory, config, 1);
        host = cluster.host(1);
        host.open(group, founders());
    }

    void restartAs(RaftHostKind kind) throws IOException {
        host.stop();
        host.kind = kind;
        host.start();
        host.open(group, List.of());
    }

    List<PeerId> founders() {
        return List.of(host.self, SECOND, THIRD);
    }

    public FakeLeader leader(PeerId peer, long term) {
        return new FakeLeader(group, peer, host.self, term);
    }

    /** The server as Ratis made it. */
    RaftServer raw() {
        return host.raft.server();
    }

    /** The server as its transport sees it. */
    public PeerServer gated() {
        return GatedServer.of(raw(), this::find, new LeaderContacts(System::nanoTime));
    }

    Optional<HostedGroup> find(GroupId wanted) {
        return host.raft.hosted(wanted);
    }

    AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws IOException {
        return cluster.get(gated().appendEntriesAsync(request));
    }

    CompletableFuture<AppendEntriesReplyProto> send(AppendEntriesRequestProto request) throws IOException {
        return gated().appendEntriesAsync(request);
    }

    static boolean success(CompletableFuture<AppendEntriesReplyProto> reply) {
        return reply.isDone()
                && !reply.isCompletedExceptionally()
                && reply.join().getResult() == AppendResult.SUCCESS;
    }

    RaftLog log() throws IOException {
        return find(group).orElseThrow().division().getRaftLog();
    }

    ToyMachine machine() {
        return host.machine(group);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
