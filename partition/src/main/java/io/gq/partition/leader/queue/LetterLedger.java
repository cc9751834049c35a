package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueId;
import io.gq.core.TopicId;
import io.gq.core.queue.LetterId;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.state.level2.QueueCommands;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.DetachedLetter;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueStep;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue's dead letters in one partition. The partition decides which letters are still dead; their payloads are in the dead-letter topic.
 * Everything but {@link #uncopied} and {@link #copied} needs feature level 3. Thread-safe; may read the disk.
 */
public final class LetterLedger implements LetterList {

    private final Supplier<QueueContext> context;
    private final EntryPipeline pipeline;
    private final PartitionAppender appender;
    private final Supplier<OptionalLong> agreedMs;

    /** Redrives and discards take turns, so that one that loses a race appends no record for the topic's consumers to see. */
    private CompletableFuture<?> lastChange = CompletableFuture.completedFuture(null); // guarded by this

    LetterLedger(
            Supplier<QueueContext> context,
            EntryPipeline pipeline,
            PartitionAppender appender,
            Supplier<OptionalLong> agreedMs) {
        this.context = context;
        this.pipeline = pipeline;
        this.appender = appender;
        this.agreedMs = agreedMs;
    }

    /** Returns dead records that are not confirmed as copied, in offset order. */
    public List<DeadLetter> uncopied(long fromOffset, int max) {
        return context.get()
                .read(queue ->
                        queue
                                .deliveries(List.of(Delivery.State.DEAD), fromOffset, Long.MAX_VALUE, max)
                                .entrySet()
                                .stream()
                                .map(row -> new DeadLetter(
                                        row.getKey(),
                                        row.getValue().attempts(),
                                        queue.history(row.getKey(), row.getValue())))
                                .toList())
                .orElse(List.of());
    }

    /**
     * Completes when no backup is capturing a restore point. A copy waits for it after reading {@link #uncopied}, so that no backup holds a
     * letter whose record is not yet dead.
     */
    public CompletableFuture<Void> resumed() {
        return pipeline.resumed();
    }

    /** Returns the batch that holds a dead record in place of the log, if there is one. */
    public @Nullable ByteBuffer recordCopy(long offset) {
        return context.get().read(queue -> queue.recordCopy(offset)).orElse(null);
    }

    /** Confirms copies by the offsets of their records. An offset that held no record has no letter. */
    public CompletableFuture<Void> copied(Map<Long, Optional<LetterId>> byOffset) {
        return submit(byOffset.entrySet().stream()
                .map(copy -> new QueueStep.Copied(
                        OffsetRange.of(copy.getKey()), copy.getValue().orElse(null))));
    }

    @Override
    public List<LetterId> list(@Nullable LetterId after, int max) {
        return ready().read(queue -> queue.letters(after, max)).orElse(List.of());
    }

    @Override
    public boolean isDead(LetterId letter) {
        return ready().read(queue -> queue.isDead(letter)).orElse(false);
    }

    /**
     * Returns letters to this queue alone, and responds with how many were still dead.
     *
     * @param batches for each letter a batch with its one record, without a producer id; appended in the map's order
     */
    public CompletableFuture<Integer> redrive(Map<LetterId, ByteBuffer> batches) {
        return inTurn(() -> {
            QueueId id = ready().id();
            if (ready().machine().config().compaction() != null) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "Dead letters cannot be redriven into a compacted topic, because they would overwrite newer values of their keys.");
            }
            List<CompletableFuture<Boolean>> appends = batches.entrySet().stream()
                    .filter(letter -> isDead(letter.getKey()))
                    .map(letter -> appender.redrive(letter.getValue(), id, letter.getKey()))
                    .toList();
            return CompletableFuture.allOf(appends.toArray(CompletableFuture[]::new))
                    .thenApply(done -> (int)
                            appends.stream().filter(CompletableFuture::join).count());
        });
    }

    /** Discards letters, and responds with how many were still dead. */
    public CompletableFuture<Integer> discard(List<LetterId> letters) {
        return inTurn(() -> pipeline.submit(letters.stream()
                .filter(this::isDead)
                .map(letter -> new QueueStep.RemoveLetter(letter, true))
                .toList()));
    }

    /** Forgets letters that are no longer in the dead-letter topic. */
    public CompletableFuture<Void> expired(List<LetterId> letters) {
        return submit(letters.stream().map(letter -> new QueueStep.RemoveLetter(letter, false)));
    }

    /** Sets aside letters whose topic does not exist. This and the other changes of detached letters need feature level 4. */
    public CompletableFuture<Void> detach(List<LetterId> letters) {
        return submit(letters.stream().map(QueueStep.DetachLetter::new));
    }

    /** Returns detached letters, ordered like those of {@link #list}. */
    public List<DetachedLetter> detached(@Nullable LetterId after, int max) {
        return ready().read(queue -> queue.detachedLetters(after, max)).orElse(List.of());
    }

    /** Makes detached letters dead again, at the same partitions and offsets of another topic. */
    public CompletableFuture<Void> attach(List<LetterId> detached, TopicId topic) {
        return submit(detached.stream()
                .map(id -> new QueueStep.AttachLetter(id, new LetterId(topic, id.partition(), id.offset()))));
    }

    /** Deletes those of the letters that were detached longer ago than the period, unless the brokers' clocks disagree. */
    public CompletableFuture<Void> forgetOlderThan(Duration period, List<DetachedLetter> letters) {
        long beforeMs = agreedMs.get().orElse(0) - period.toMillis();
        return submit(letters.stream()
                .filter(letter -> letter.sinceMs() < beforeMs)
                .map(letter -> new QueueStep.ForgetLetter(letter.id())));
    }

    /** Whether letters written at feature level 2 have yet to be passed to {@link #adopt}. */
    public boolean adopting() {
        return context.get().read(queue -> queue.head().adopting()).orElse(false);
    }

    public CompletableFuture<Void> adopt(Map<LetterId, Long> sourceOffsets) {
        return submit(sourceOffsets.entrySet().stream()
                .map(letter -> new QueueStep.AdoptLetter(letter.getKey(), letter.getValue())));
    }

    public CompletableFuture<Void> adopted() {
        return submit(Stream.of(new QueueStep.FinishAdoption()));
    }

    private CompletableFuture<Void> submit(Stream<QueueStep> steps) {
        return pipeline.submit(steps.toList()).thenAccept(fitted -> {});
    }

    private CompletableFuture<Integer> inTurn(Supplier<CompletableFuture<Integer>> change) {
        CompletableFuture<Void> finished = new CompletableFuture<>();
        CompletableFuture<?> previous;
        synchronized (this) {
            previous = lastChange;
            lastChange = finished;
        }
        return previous.thenCompose(turn -> change.get())
                .whenComplete((count, failure) -> finished.complete(null))
                .copy();
    }

    private QueueContext ready() {
        QueueContext queue = context.get();
        if (!queue.level3()) {
            throw QueueCommands.unsupported();
        }
        if (!queue.machine().upgraded() || adopting()) {
            throw new BrokerException(
                    ErrorCode.NOT_READY, "The queue's dead letters are still being migrated; retry shortly.");
        }
        return queue;
    }
}
