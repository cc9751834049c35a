package io.gq.raft;

import io.gq.core.GroupId;
import io.gq.raft.log.GroupLog;
import io.gq.raft.transport.PeerServer;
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
import org.apache.ratis.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * The Raft server as its transport sees it: the one place through which every request of a peer comes in and every reply goes out (word of a
 * commit, which is no request, goes to {@link FollowerCommits}). Appends
 * pass the group's {@link AppendGate}, and notices to install a snapshot go through {@link
 * SnapshotNotice}. No reply leaves before the term and vote that it reveals are durable. Requests of clients and administrators are refused: ours come from inside the process.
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

    static PeerServer of(RaftServer server, Groups groups, LeaderContacts leaderContacts) {
        return (PeerServer) Proxy.newProxyInstance(
                PeerServer.class.getClassLoader(),
                new Class<?>[] {PeerServer.class},
                new GatedServer(server, groups, leaderContacts));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        Object first = arguments == null || arguments.length == 0 ? null : arguments[0];
        return switch (method.getName()) {
            case "appendEntriesAsync" -> append((AppendEntriesRequestProto) first);
            case "requestVoteAsync" -> vote((RequestVoteRequestProto) first);
            case "requestVote" -> IOUtils.getFromFuture(vote((RequestVoteRequestProto) first), () -> "vote");
            case "voteMayWait" ->
                find((RaftRpcRequestProto) first)
                        .filter(HostedGroup::voteMayWait)
                        .isPresent();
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
        if (direct != null) {
            return direct; // the log stores no entry before its term
        }
        return hosted.gate().append(committingWhatItHolds(request), committing -> {
            RaftServer.Division division = hosted.division();
            return append(division, committing).thenCompose(reply -> afterVote(division, reply));
        });
    }

    private static <T> CompletableFuture<T> afterVote(RaftServer.Division division, T reply) {
        return ((GroupLog) division.getRaftLog()).voteStored().thenApply(stored -> reply);
    }

    /** A heartbeat waits for no disk: it is answered where it is read. */
    private CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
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

    private CompletableFuture<RequestVoteReplyProto> vote(RequestVoteRequestProto request) throws IOException {
        HostedGroup group = find(request.getServerRequest()).orElseThrow(() -> new IOException("group is not hosted"));
        checkHistory(group, request.getCandidateTerm());
        group.gate().checkOpen();
        RaftServer.Division division = group.division();
        RequestVoteReplyProto reply = vote(division, request);
        return afterVote(division, reply);
    }

    private RequestVoteReplyProto vote(RaftServer.Division division, RequestVoteRequestProto request)
            throws IOException {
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
        InstallSnapshotReplyProto reply = group.isPresent() && request.hasNotification()
                ? new SnapshotNotice(group.get(), server, request).answer()
                : server.installSnapshot(request);
        if (group.isPresent()) {
            group.get().machine().awaitVote();
        }
        return reply;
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
