package io.gq.raft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Empty;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection of a peer to this server. The appends of a group enter its log one after the other, each as a step of the loop's round,
 * or in a pool if it is likely to wait. So do votes; snapshots have a pool of their own.
 * Answers of whatever thread are gathered and leave together.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the connection
final class PeerConnection extends FrameReader {

    private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);

    private final PeerServer server;
    private final ByteString self;
    private final Predicate<AppendEntriesRequestProto> mayWait;
    private final CommitNotice.Listener commits;
    private final Suspension.Followers followers;
    private final SuspendedGroups suspended;
    private final IoThreads threads;
    private final Silence silence;
    private final Predicate<ByteString> slow;
    private final LongAdder voteRequests;
    private final Channel channel;
    private final Consumer<PeerConnection> onOver;
    /** Whose appends come here; a connection is one server's for all its life. */
    private volatile @Nullable ByteString sender;
    /** The appends behind the one that is entering its log, by group; of the event loop. */
    private final Map<ByteString, Queue<Append>> waiting = new HashMap<>();

    /** The groups that the sender leads, as far as it has told. */
    private final Set<ByteString> led = ConcurrentHashMap.newKeySet();

    /** The requests other than appends that have not started yet. The sender waits only for the newest of each kind and group. */
    private final Map<Subject, Request> queued = new ConcurrentHashMap<>();

    private final Queue<ByteBuf> answers = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean sending = new AtomicBoolean();

    private record Append(long call, AppendEntriesRequestProto request) {
        ByteString group() {
            return request.getServerRequest().getRaftGroupId().getId();
        }
    }

    private record Subject(byte kind, ByteString group) {}

    private record Request(long call, Async answer) {}

    private boolean failed;

    /**
     * @param slow whether this broker or that of a peer lacks CPU
     * @param onOver told, on the event loop, when it has ended and all that came has been handed to the server
     */
    PeerConnection(
            PeerServer server,
            Predicate<AppendEntriesRequestProto> mayWait,
            CommitNotice.Listener commits,
            Suspension.Followers followers,
            IoThreads threads,
            Silence silence,
            Predicate<ByteString> slow,
            LongAdder voteRequests,
            Channel channel,
            Consumer<PeerConnection> onOver) {
        this.server = server;
        this.self = server.getId().toByteString();
        this.mayWait = mayWait;
        this.commits = commits;
        this.followers = followers;
        this.suspended = new SuspendedGroups(channel.eventLoop(), silence, () -> {}, this::notifyResumed);
        this.threads = threads;
        this.silence = silence;
        this.slow = slow;
        this.voteRequests = voteRequests;
        this.channel = channel;
        this.onOver = onOver;
    }

    /** Whose appends come here; null before the first one. */
    @Nullable
    ByteString sender() {
        return sender;
    }

    /** Whether the group's appends from this leader arrive here. For any thread. */
    boolean carries(RaftPeerId leader, RaftGroupId group) {
        return leader.toByteString().equals(sender) && led.contains(group.toByteString()) && channel.isActive();
    }

    /** Tells the sender that a group has opened, if it has sent appends for it. For any thread. */
    void opened(RaftGroupId group) {
        if (led.contains(group.toByteString())) {
            respond(() ->
                    Frame.of(channel.alloc(), Frame.OPENED, Frame.NO_CALL, Suspension.encodeGroup(group.getUuid())));
        }
    }

    /** Counted from the first append on. */
    Silence silence() {
        return silence;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.write(Frame.hello());
        context.writeAndFlush(Frame.features(context.alloc()));
    }

    @Override
    void onFrame(byte kind, long call, byte[] body) throws IOException {
        silence.end();
        suspended.heard();
        switch (kind) {
            case Frame.APPEND -> {
                AppendEntriesRequestProto request = AppendDecoder.decode(body);
                if (isForUs(call, request.getServerRequest())) {
                    if (sender == null) {
                        ByteString leader = request.getServerRequest().getRequestorId();
                        sender = leader;
                        silence.watch(channel, () -> slow.test(leader), () -> {});
                    }
                    if (!suspended.isEmpty()) {
                        suspended.resume(RaftGroupId.valueOf(request.getServerRequest()
                                        .getRaftGroupId()
                                        .getId())
                                .getUuid());
                    }
                    append(new Append(call, request));
                }
            }
            case Frame.READ_INDEX -> {
                ReadIndexRequestProto request = Frame.decode(ReadIndexRequestProto.parser(), body);
                if (isForUs(call, request.getServerRequest())) {
                    answer(call, () -> server.readIndexAsync(request));
                }
            }
            case Frame.VOTE -> {
                voteRequests.increment();
                RequestVoteRequestProto request = Frame.decode(RequestVoteRequestProto.parser(), body);
                enqueue(kind, request.getServerRequest(), new Request(call, () -> server.requestVoteAsync(request)));
            }
            case Frame.START_ELECTION -> {
                StartLeaderElectionRequestProto request = Frame.decode(StartLeaderElectionRequestProto.parser(), body);
                enqueue(
                        kind,
                        request.getServerRequest(),
                        new Request(
                                call, () -> CompletableFuture.completedFuture(server.startLeaderElection(request))));
            }
            case Frame.INSTALL_SNAPSHOT -> {
                InstallSnapshotRequestProto request = Frame.decode(InstallSnapshotRequestProto.parser(), body);
                enqueue(
                        kind,
                        request.getServerRequest(),
                        new Request(call, () -> CompletableFuture.completedFuture(server.installSnapshot(request))));
            }
            case Frame.COMMITS -> {
                ByteString leader = sender;
                if (leader != null) { // who has sent no append here leads nothing
                    RaftPeerId id = RaftPeerId.valueOf(leader);
                    CommitNotice.decode(body).forEach(notice -> commits.heard(id, notice));
                }
            }
            case Frame.SUSPEND -> suspend(Suspension.decode(body));
            case Frame.RESUME -> {
                led.remove(ByteString.copyFrom(body));
                suspended.resumeAndNotify(Suspension.decodeGroup(body));
            }
            case Frame.PING -> {
                suspended.alive();
                finish(call, Empty.getDefaultInstance(), null);
            }
            default -> throw new IOException("frame of kind " + kind + " (expected: 1 to 9)");
        }
    }

    private void suspend(Suspension suspension) {
        UUID group = suspension.group();
        suspended.resume(group);
        Optional.ofNullable(sender)
                .flatMap(leader -> followers.suspend(
                        RaftPeerId.valueOf(leader),
                        suspension,
                        () -> channel.eventLoop().execute(() -> suspended.resumeAndNotify(group))))
                .ifPresentOrElse(follower -> suspended.add(suspension, follower), () -> notifyResumed(group));
    }

    private void notifyResumed(UUID group) {
        respond(() -> Frame.of(channel.alloc(), Frame.RESUME, Frame.NO_CALL, Suspension.encodeGroup(group)));
    }

    /**
     * Ratis does not look whom a request is for. An address that belonged to another server a moment ago, or to this one before its disk
     * was lost, would count our answer as the other's.
     */
    private boolean isForUs(long call, RaftRpcRequestProto request) {
        boolean ours = request.getReplyId().equals(self);
        if (!ours) {
            String asked = request.getReplyId().toStringUtf8();
            finish(call, null, new IOException("server: " + asked + " (expected: " + self.toStringUtf8() + ")"));
        }
        return ours;
    }

    private void append(Append append) {
        if (!led.contains(append.group())) {
            led.add(append.group());
        }
        Queue<Append> before = waiting.get(append.group());
        if (before != null) {
            before.add(append);
        } else {
            waiting.put(append.group(), new ArrayDeque<>(0));
            handOver(append);
        }
    }

    private void enter(Append append) {
        answer(append.call(), () -> server.appendEntriesAsync(append.request()));
    }

    private void handOver(Append append) {
        try {
            Executor executor = mayWait.test(append.request()) ? threads.waiting() : threads::inRound;
            executor.execute(() -> {
                try {
                    enter(append);
                } finally {
                    channel.eventLoop().execute(() -> goOn(append.group()));
                }
            });
        } catch (RejectedExecutionException e) {
            channel.close(); // the server is stopping
        }
    }

    private void goOn(ByteString group) {
        Append next = Objects.requireNonNull(waiting.get(group)).poll();
        if (next != null) {
            handOver(next);
        } else {
            waiting.remove(group);
            tellWhenOver();
        }
    }

    private void tellWhenOver() {
        if (!channel.isActive() && waiting.isEmpty()) {
            onOver.accept(this);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        super.channelInactive(context);
        suspended.resumeAll();
        tellWhenOver();
    }

    private interface Async {
        CompletableFuture<? extends MessageLite> start() throws IOException;
    }

    private void answer(long call, Async asked) {
        try {
            CompletableFuture<?> unused =
                    asked.start().whenComplete((message, failure) -> finish(call, message, failure));
        } catch (IOException | RuntimeException e) {
            finish(call, null, e);
        }
    }

    private void enqueue(byte kind, RaftRpcRequestProto header, Request request) {
        if (!isForUs(request.call(), header)) {
            return;
        }
        Executor executor = executor(kind, header);
        Subject subject = new Subject(kind, header.getRaftGroupId().getId());
        Request replaced = queued.put(subject, request);
        if (replaced != null) {
            finish(replaced.call(), null, new IOException("a later request has replaced this one"));
            return;
        }
        try {
            executor.execute(() -> {
                Request newest = Objects.requireNonNull(queued.remove(subject));
                if (channel.isActive()) {
                    answer(newest.call(), newest.answer());
                }
            });
        } catch (RejectedExecutionException e) {
            channel.close(); // the server is stopping
        }
    }

    private Executor executor(byte kind, RaftRpcRequestProto header) {
        if (kind == Frame.INSTALL_SNAPSHOT) {
            return threads.notices();
        }
        return server.voteMayWait(header) ? threads.votes() : threads::inRound;
    }

    private void finish(long call, @Nullable MessageLite message, @Nullable Throwable failure) {
        respond(() -> message == null
                ? Frame.failure(channel.alloc(), call, cause(failure))
                : Frame.encode(channel.alloc(), Frame.ANSWER, call, message));
    }

    private void respond(Supplier<ByteBuf> frame) {
        if (!channel.isActive()) {
            return;
        }
        try {
            answers.add(frame.get());
        } catch (RuntimeException | OutOfMemoryError e) { // who asked must not wait for ever
            LOG.warn("cannot send Raft response remote={}", channel.remoteAddress(), e);
            channel.close();
            return;
        }
        if (sending.compareAndSet(false, true)) {
            channel.eventLoop().execute(this::send);
        }
    }

    private static Throwable cause(@Nullable Throwable failure) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return failure.getCause();
        }
        return failure == null ? new IOException("no response") : failure;
    }

    private void send() {
        sending.set(false);
        for (ByteBuf answer = answers.poll(); answer != null; answer = answers.poll()) {
            channel.write(answer, channel.voidPromise());
        }
        channel.flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Throwable root = cause; // Netty and TLS wrap the reason in exceptions that do not repeat it
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (!failed) { // each response that was waiting to be written fails too
            failed = true;
            LOG.info(
                    "raft connection ended remote={} cause={}",
                    context.channel().remoteAddress(),
                    root.toString());
        }
        context.close();
    }
}
