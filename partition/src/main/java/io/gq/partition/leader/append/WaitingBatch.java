package io.gq.partition.leader.append;

import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.machine.command.AppendEffect;
import io.gq.partition.machine.command.BatchDescriptor;
import io.gq.partition.state.content.Content;
import io.gq.partition.state.content.Contents;
import io.gq.partition.state.content.IdChanges;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.Delays;
import io.gq.partition.state.delay.TimedBatch;
import io.gq.partition.state.producer.AppendedBatch;
import io.gq.partition.state.transaction.TransactionTag;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A batch on its way, and who waits for it: its producer, and whoever sent it again meanwhile. Guarded by the appender's lock. */
final class WaitingBatch {

    private static final int BATCH_BYTES = 42;

    private final ByteBuffer bytes;
    private final RecordBatch header;
    private final int offsets;
    /** The parts with delayed records, with offsets counted from the first record. */
    private final List<DelayedBatch> waits;

    private final AppendEffect.@Nullable OfBatch effect;
    private final int effectBytes;
    /** Null unless the whole batch is to be compared with others. */
    private final @Nullable Content content;
    /** Of single records, that stand for them from now on. */
    private List<RecordIds.Id> ids;
    /** Records whose ids stand for others, counted from the first one. */
    private List<Long> repeats = List.of();
    /** Where the records stand that it repeats, if it does. */
    private final @Nullable LongSupplier original;

    private boolean deadLetter;
    private boolean loaded;
    private IdChanges.@Nullable Redrive redrive;
    private @Nullable TransactionTag transaction;
    private boolean skippedByQueues;
    private long placedAt = -1;
    private final List<Waiter> waiters = new ArrayList<>(1);

    /**
     * As its producer sent it.
     *
     * @param content null unless it is to be compared with others
     */
    WaitingBatch(ByteBuffer bytes, @Nullable Content content, List<RecordIds.Id> ids) {
        this(bytes, List.of(), null, content, ids, null);
    }

    /** A batch of a feature's leader. */
    WaitingBatch(ByteBuffer bytes, List<RecordIds.Id> ids, AppendEffect.OfBatch effect) {
        this(bytes, List.of(), effect, null, ids, null);
    }

    /**
     * With records that readers get later, or got none until now.
     *
     * @param known whether ids of records count
     */
    WaitingBatch(TimedBatch timed, AppendEffect.@Nullable OfBatch effect, boolean known, @Nullable Content content) {
        this(timed.batches(), timed.delayed(), effect, content, known ? timed.ids() : List.of(), null);
    }

    private WaitingBatch(
            ByteBuffer bytes,
            List<DelayedBatch> waits,
            AppendEffect.@Nullable OfBatch effect,
            @Nullable Content content,
            List<RecordIds.Id> ids,
            @Nullable LongSupplier original) {
        this.bytes = bytes;
        this.header = RecordBatch.at(bytes, bytes.position());
        this.waits = waits;
        this.effect = effect;
        this.effectBytes = effect == null ? 0 : effect.commandBytes();
        this.content = content;
        this.ids = ids;
        this.original = original;
        int count = 0;
        for (RecordBatch part : RecordBatches.in(bytes)) {
            count += part.lastOffsetDelta() + 1;
        }
        this.offsets = count;
    }

    static WaitingBatch inTransaction(ByteBuffer bytes, TransactionTag tag) {
        WaitingBatch batch = new WaitingBatch(bytes, null, List.of());
        batch.transaction = tag;
        return batch;
    }

    /** @param hasQueues whether to record its offset as skipped, which takes a row and keeps it out of the queues' depths */
    static WaitingBatch marker(TransactionTag tag, boolean hasQueues) {
        WaitingBatch batch = inTransaction(RecordBatches.placeholder(), tag);
        batch.skippedByQueues = hasQueues;
        return batch;
    }

    @Nullable
    TransactionTag transaction() {
        return transaction;
    }

    boolean isMarker() {
        return transaction != null && transaction.isMarker();
    }

    boolean isSkippedByQueues() {
        return skippedByQueues;
    }

    /** Contiguous batches from another log, which keep their offsets and timestamps. */
    static WaitingBatch loaded(ByteBuffer bytes) {
        WaitingBatch batch = new WaitingBatch(bytes, null, List.of());
        batch.loaded = true;
        return batch;
    }

    boolean isLoaded() {
        return loaded;
    }

    /** A dead letter, which is appended once per identity. */
    static WaitingBatch deadLetter(ByteBuffer bytes, Content identity) {
        WaitingBatch batch = new WaitingBatch(bytes, identity, List.of());
        batch.deadLetter = true;
        return batch;
    }

    /** A dead letter that returns to its queue. */
    static WaitingBatch redriven(ByteBuffer bytes, IdChanges.Redrive redrive) {
        WaitingBatch batch = new WaitingBatch(bytes, null, List.of());
        batch.redrive = redrive;
        return batch;
    }

    /** Returns the batch without its records, which are already in the log. It still advances the producer's sequence. */
    WaitingBatch repeating(LongSupplier where) {
        WaitingBatch emptied =
                new WaitingBatch(RecordBatches.emptied(bytes, offsets), List.of(), effect, null, List.of(), where);
        emptied.repeats = ids.stream().map(RecordIds.Id::offset).toList();
        return emptied;
    }

    boolean isEmptied() {
        return original != null;
    }

    /** Whether records in it are read by position, which is quickest at the start of an entry. */
    boolean isContainer() {
        return effect instanceof AppendEffect.Delay && header.control();
    }

    boolean isDeadLetter() {
        return deadLetter;
    }

    /** Whether it is one record that can be emptied if it is a duplicate. */
    boolean isSingleRecord() {
        return offsets == 1 && !header.control() && (effect == null || effect.allowsEmptying());
    }

    IdChanges.@Nullable Redrive redrive() {
        return redrive;
    }

    @Nullable
    Content content() {
        return content;
    }

    List<RecordIds.Id> ids() {
        return ids;
    }

    /** About how many bytes of an entry's command it takes. */
    int commandBytes() {
        int places = ids.size() + repeats.size() + (content == null ? 0 : 1);
        return BATCH_BYTES
                + places * Contents.PLACED_BYTES
                + waits.size() * AppendEffect.Waits.BATCH_BYTES
                + effectBytes
                + (transaction == null ? 0 : transaction.encode().length)
                + (redrive == null ? 0 : IdChanges.REDRIVE_BYTES);
    }

    List<Long> repeats() {
        return repeats;
    }

    /** @param fresh no other record has the id */
    void keepIds(Predicate<RecordIds.Id> fresh) {
        Map<Boolean, List<RecordIds.Id>> parts = ids.stream().collect(Collectors.partitioningBy(fresh));
        ids = parts.getOrDefault(true, List.of());
        repeats = parts.getOrDefault(false, List.of()).stream()
                .map(RecordIds.Id::offset)
                .toList();
    }

    /** Where it stands in the log, once it has its place. */
    long placedAt() {
        return placedAt;
    }

    private record Waiter(CompletableFuture<Appended> future, boolean duplicate) {}

    ByteBuffer bytes() {
        return bytes;
    }

    /** The producer's; where the bytes are several batches it is that of the first. */
    RecordBatch header() {
        return header;
    }

    int sizeInBytes() {
        return bytes.remaining();
    }

    int offsets() {
        return offsets;
    }

    /**
     * Writes its place in the log into it.
     *
     * @param appendTimeMs for each record in place of its producer's time; {@link Appended#NO_TIME}: none
     */
    BatchDescriptor assign(long baseOffset, long term, long appendTimeMs) {
        placedAt = baseOffset;
        long offset = baseOffset;
        long maxTimestampMs = RecordBatch.NO_TIMESTAMP;
        for (RecordBatch part : RecordBatches.in(bytes)) {
            part.assign(offset, (int) term);
            if (appendTimeMs != Appended.NO_TIME && !part.delayed() && !loaded) {
                part.withLogAppendTime(appendTimeMs);
            }
            offset = part.nextOffset();
            maxTimestampMs = Math.max(maxTimestampMs, part.maxTimestamp());
        }
        return new BatchDescriptor(
                sizeInBytes(),
                offsets,
                maxTimestampMs,
                header.producerId(),
                header.producerEpoch(),
                header.baseSequence(),
                transaction);
    }

    /** Adds its effects, once it has its offset. */
    void addEffectsTo(List<AppendEffect> effects) {
        if (effect != null) {
            effects.add(effect.at(placedAt));
        }
        if (!waits.isEmpty()) {
            List<DelayedBatch> begun = waits.stream()
                    .map(part -> new DelayedBatch(part.dueMs(), placedAt + part.offset(), part.records()))
                    .toList();
            effects.add(new AppendEffect.Waits(new Delays(List.of(), begun)));
        }
    }

    int lastSequence() {
        return AppendedBatch.lastSequence(header.baseSequence(), offsets());
    }

    /** The same batch of the same producer. */
    boolean sameAs(WaitingBatch other) {
        return header.producerId() == other.header.producerId()
                && header.producerEpoch() == other.header.producerEpoch()
                && header.baseSequence() == other.header.baseSequence()
                && lastSequence() == other.lastSequence()
                && transactionNumber() == other.transactionNumber();
    }

    private long transactionNumber() {
        return transaction == null ? -1 : transaction.number();
    }

    CompletableFuture<Appended> await(boolean duplicate) {
        CompletableFuture<Appended> future = new CompletableFuture<>();
        waiters.add(new Waiter(future, duplicate));
        return future;
    }

    /** Once, without the lock, when nobody can begin to wait any more. */
    void complete(long baseOffset, long term, long logAppendTimeMs) {
        long told = original == null ? baseOffset : original.getAsLong();
        List<Integer> known = repeats.stream().map(Long::intValue).toList();
        for (Waiter w : waiters) {
            w.future.complete(new Appended(told, term, w.duplicate || original != null, logAppendTimeMs, known));
        }
    }

    /** As {@link #complete}. */
    void fail(RuntimeException cause) {
        waiters.forEach(w -> w.future.completeExceptionally(cause));
    }
}
