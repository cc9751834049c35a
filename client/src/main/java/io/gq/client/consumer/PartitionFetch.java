package io.gq.client.consumer;

import com.google.protobuf.ByteString;
import io.gq.client.GqException;
import io.gq.client.internal.Backoff;
import io.gq.client.internal.PartitionView;
import io.gq.core.TopicPartition;
import io.gq.core.service.FetchService.At;
import io.gq.proto.v1.FetchedPartition;
import io.gq.proto.v1.TopicRef;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Where one partition is read. Guarded by the {@link Fetcher}'s monitor, but for {@link #position}. */
final class PartitionFetch {

    private static final long BACK_NEAR_NANOS = TimeUnit.SECONDS.toNanos(30);

    final TopicPartition topicPartition;
    final Backoff backoff;

    /** The next offset to be handed out; -1: not known yet. Belongs to the consumer's thread, which sets it with the monitor. */
    long position = -1;

    /** The next offset to be asked for; -1: not known yet. */
    long fetchOffset = -1;

    /** Where to go, before anything can be asked for. */
    @Nullable
    At seekTo;

    boolean lookingUp;
    /** The fetch it takes part in. */
    @Nullable
    FetchCall fetch;

    LogContinuity continuity = new LogContinuity();

    int seeks;
    int bufferedBytes;
    long highWatermarkSeen;
    long notBeforeNanos;
    int corruptions;
    long awaitedOffset = -1;
    long awaitedSinceNanos;
    /** The application wants nothing of it for now. */
    boolean paused;
    /** Handlers have enough of it for now. */
    boolean held;

    /** Told at each poll, until a seek. */
    @Nullable
    GqException failure;

    /** Why the object with the next records cannot be read. The fetch is retried, because the object may be restored. */
    @Nullable
    GqException unreadable;

    /** When it was last told where to read. */
    long soughtNanos;

    private @Nullable ByteString topicId;
    /** Nothing was read since a seek: it may go on in another topic of the same name. */
    private boolean anyTopic = true;

    /** Failures since the best replica was last turned to: the next one is asked after each. */
    private int turns;

    private long turnedNanos;

    private int leader;
    private long term;

    PartitionFetch(TopicPartition topicPartition, Backoff backoff) {
        this.topicPartition = topicPartition;
        this.backoff = backoff;
    }

    void seek(long offset, @Nullable At at) {
        seeks++;
        position = offset;
        fetchOffset = offset;
        seekTo = at;
        failure = null;
        unreadable = null;
        corruptions = 0;
        awaitedOffset = -1;
        continuity = new LogContinuity();
    }

    /** The consumer was told where to read, in whatever topic has the name now. */
    void seekAnew(long offset, @Nullable At at, long nowNanos) {
        seek(offset, at);
        soughtNanos = nowNanos;
        anyTopic = true;
    }

    /** Whether the topic with this id is the one that is read here. */
    boolean isOf(ByteString id) {
        if (anyTopic && !id.equals(topicId)) {
            topicId = id;
            highWatermarkSeen = 0;
        }
        return id.equals(topicId);
    }

    /** An answer came from where it is read; null if it brought nothing to be handed out. */
    @Nullable
    Chunk fetched(FetchedPartition answer) {
        highWatermarkSeen = Math.max(highWatermarkSeen, answer.getHighWatermark());
        backoff.reset();
        anyTopic = false;
        continuity.fetched(
                fetchOffset, answer.getLogStartOffset(), answer.getBatches().asReadOnlyByteBuffer());
        long next = Math.max(fetchOffset, answer.getNextOffset());
        boolean moved = next > fetchOffset;
        if (!moved && answer.getBatches().isEmpty()) {
            return null;
        }
        if (unreadable != null) {
            unreadable = null;
            corruptions = 0;
        }
        Chunk chunk = new Chunk(this, seeks, answer.getBatches().asReadOnlyByteBuffer(), next);
        bufferedBytes += chunk.bytes;
        fetchOffset = next;
        return chunk;
    }

    /** Whether the next fetch only checks what was read before. */
    boolean isProbing() {
        return continuity.probeOffset() != LogContinuity.NO_PROBE;
    }

    /** How requests name the topic. */
    TopicRef topicRef() {
        return TopicRef.newBuilder()
                .setName(topicPartition.topic())
                .setId(topicId == null ? ByteString.EMPTY : topicId)
                .build();
    }

    /**
     * The node to be asked; 0: none can be.
     *
     * @param near nodes that are asked first
     */
    int node(PartitionView view, Set<Integer> alive, Set<Integer> near, Choice choice, long nowNanos) {
        if (view.leader() != leader || view.term() != term) {
            leader = view.leader();
            term = view.term();
            turns = 0;
        }
        if (!near.isEmpty() && nowNanos - turnedNanos > BACK_NEAR_NANOS) {
            turns = 0; // the one nearby may be there again
        }
        if (choice.leaderOnly()) {
            return view.leader();
        }
        List<Integer> order = new ArrayList<>();
        if (!choice.followersFirst() && view.leader() != 0) {
            order.add(view.leader());
        }
        List<Integer> followers = view.replicas().stream()
                .filter(n -> n != view.leader() && alive.contains(n))
                .toList();
        for (int i = 0; i < followers.size(); i++) {
            order.add(followers.get(Math.floorMod(choice.salt() + topicPartition.partition() + i, followers.size())));
        }
        if (choice.followersFirst() && view.leader() != 0) {
            order.add(view.leader());
        }
        order.sort(Comparator.comparing(node -> !near.contains(node)));
        return order.isEmpty() ? 0 : order.get(turns % order.size());
    }

    /** Whether another node leads than when the node to be asked was last chosen. */
    boolean leaderReplaced(PartitionView view) {
        return leader != 0 && view.leader() != 0 && view.leader() != leader && view.term() > term;
    }

    /** Whether that node led when it was chosen. */
    boolean askedLeader(int node) {
        return node == leader;
    }

    /** The node that was asked did not serve: another one next time. */
    void turnAway(long nowNanos) {
        turns++;
        turnedNanos = nowNanos;
    }

    /**
     * Which replicas may be asked.
     *
     * @param salt spreads consumers over followers
     */
    record Choice(boolean leaderOnly, boolean followersFirst, int salt) {}
}
