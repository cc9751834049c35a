package io.gq.raft;

import io.gq.core.GroupId;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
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
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.impl.DirectAppends;
import org.apache.ratis.server.impl.PooledDivision;
import org.apache.ratis.server.impl.UnknownCandidates;
import org.apache.ratis.server.impl.VotingRights;
import org.jspecify.annotations.Nullable;

/**
 * The Raft server as its transport sees it: the one place through which every request of a peer comes in and every reply goes out (word of a
 * commit, which is no request, goes to {@link FollowerCommits}). Appends
 * pass the group's {@link AppendGate}, and notices to install a snapshot go through {@link
 * SnapshotNotice}. Requests of clients and administrators are refused: ours come from inside the process.
 */
final class GatedServer implements InvocationHandler {

    /** Finds what the gate needs of the groups hosted here. */
    interface Groups {
        Optional<HostedGroup> find(GroupId group);
    }

    private static final Set<String> CLOSED_PREFIXES =
            Set.of("submit", "setConfiguration", "transfer", "snapshot", "leaderElection", "group", "getGroup");

    private final RaftServer server;
    private final Groups groups;
    private final LeaderContacts leaderContacts;

    private GatedServer(RaftServer server, Groups groups, LeaderContacts leaderContacts) {
        this.server = server;
        this.groups = groups;
        this.leaderContacts = leaderContacts;
    }

    static RaftServer of(RaftServer server, Groups groups, LeaderContacts leaderContacts) {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                new GatedServer(server, groups, leaderContacts));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        Object first = arguments == null || arguments.length == 0 ? null : arguments[0];
        return switch (method.getName()) {
            case "appendEntriesAsync" -> append((AppendEntriesRequestProto) first);
            case "requestVote" -> vote((RequestVoteRequestProto) first);
            case "installSnapshot" -> installSnapshot((InstallSnapshotRequestProto) first);
            case "readIndexAsync" -> readIndex((ReadIndexRequestProto) first);
            case "startLeaderElection" -> startLeaderElection((StartLeaderElectionRequestProto) first);
            default -> {
                if (CLOSED_PREFIXES.stream().anyMatch(method.getName()::startsWith)) {
                    throw new UnsupportedOperationException(method.getName() + " is not served to other processes");
                }
                yield delegate(method, arguments);
            }
        };
    }

    private @Nullable Object delegate(Method method, Object @Nullable [] arguments) throws Throwable {
        try {
            return method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private Object append(AppendEntriesRequestProto request) throws IOException {
        leaderContacts.heard(request.getServerRequest().getRequestorId());
        Optional<HostedGroup> group = find(request.getServerRequest());
        if (group.isEmpty()) {
            return server.appendEntriesAsync(request);
        }
        HostedGroup hosted = group.get();
        checkHistory(hosted, request.getLeaderTerm());
        CompletableFuture<AppendEntriesReplyProto> direct = request.getEntriesCount() == 0
                ? null
                : hosted.gate().tryAppend(request, next -> DirectAppends.tryAsFollower(hosted.division(), next));
        return direct != null
                ? direct
                : hosted.gate().append(committingWhatItHolds(request), committing -> append(hosted, committing));
    }

    /** A heartbeat waits for no disk: it is answered where it is read. */
    private CompletableFuture<AppendEntriesReplyProto> append(HostedGroup group, AppendEntriesRequestProto request)
            throws IOException {
        RaftServer.Division division = group.division();
        if (request.getEntriesCount() == 0) {
            return PooledDivision.inPlace(division, () -> server.appendEntriesAsync(request));
        }
        // Ratis releases the monitor between its checks and the append.
        // A later leader could then commit the entries that this request replaces.
        synchronized (division) {
            CompletableFuture<AppendEntriesReplyProto> reply =
                    RepeatedAppends.append(division, request, server::appendEntriesAsync);
            if (request.getInitializing()) {
                VotingRights.startIfAdmitted(division);
            }
            return reply;
        }
    }

    /**
     * Where a request does not say what comes before it, Ratis takes that for index 0, and so for agreed: what a leader of a lost term
     * left there, or behind the entries sent, would be committed, and the right entry refused for ever.
     */
    private static AppendEntriesRequestProto committingWhatItHolds(AppendEntriesRequestProto request) {
        long commitMax = request.getEntriesCount() - 1L;
        return request.hasPreviousLog() || request.getLeaderCommit() <= commitMax
                ? request
                : request.toBuilder().setLeaderCommit(commitMax).build();
    }

    private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        Optional<HostedGroup> group = find(request.getServerRequest());
        if (group.isEmpty()) {
            return server.requestVote(request);
        }
        checkHistory(group.get(), request.getCandidateTerm());
        group.get().gate().checkOpen();
        RaftServer.Division division = group.get().division();
        VotingRights.beforeVote(division);
        RequestVoteReplyProto granted = UnknownCandidates.tryVote(division, request);
        if (granted != null) {
            return granted;
        }
        RequestVoteReplyProto reply = request.getPreVote()
                ? Candidacy.timeoutKeptBy(division, () -> server.requestVote(request))
                : server.requestVote(request);
        return VotingRights.isOutsider(division, request)
                ? reply.toBuilder().setShouldShutdown(true).build()
                : reply;
    }

    private CompletableFuture<ReadIndexReplyProto> readIndex(ReadIndexRequestProto request) throws IOException {
        RaftRpcRequestProto asked = request.getServerRequest();
        HostedGroup group = find(asked).orElseThrow(() -> new IOException("group is not hosted"));
        group.gate().checkOpen();
        return group.readRounds()
                .confirm(group.division())
                .handle((index, failure) -> ReadIndexReplyProto.newBuilder()
                        .setServerReply(Replies.to(asked, failure == null))
                        .setReadIndex(failure == null ? index : 0)
                        .build());
    }

    private StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        Optional<HostedGroup> group = find(request.getServerRequest());
        if (group.isPresent()) {
            group.get().gate().checkOpen();
        }
        return server.startLeaderElection(request);
    }

    private InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        Optional<HostedGroup> group = find(request.getServerRequest());
        if (group.isPresent()) {
            checkHistory(group.get(), request.getLeaderTerm());
            group.get().gate().checkOpen();
        }
        return group.isPresent() && request.hasNotification()
                ? new SnapshotNotice(group.get(), server, request).answer()
                : server.installSnapshot(request);
    }

    /** See {@link VotingRights#endIfAbandoned}. */
    private static void checkHistory(HostedGroup group, long term) throws IOException {
        if (group.machine().endIfAbandoned(term)) {
            group.gate().checkOpen();
        }
    }

    private Optional<HostedGroup> find(RaftRpcRequestProto request) {
        return groups.find(groupOf(request));
    }

    /** Ratis' own conversion goes through a process-wide map of weak references. */
    static GroupId groupOf(RaftRpcRequestProto request) {
        ByteBuffer id = request.getRaftGroupId().getId().asReadOnlyByteBuffer();
        if (id.remaining() != 2 * Long.BYTES) {
            throw new IllegalArgumentException("group id: " + id.remaining() + " bytes (expected: 16)");
        }
        return new GroupId(new UUID(id.getLong(), id.getLong()));
    }
}
