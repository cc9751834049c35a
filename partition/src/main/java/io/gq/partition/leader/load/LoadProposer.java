package io.gq.partition.leader.load;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.LoadedBatches;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.LoadChecks;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.load.LoadRows;
import io.gq.partition.state.load.LoadState;
import io.gq.partition.state.load.RowTranslation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Proposes the records and table rows that are loaded into a partition which this replica leads. Thread-safe; never blocks. */
public final class LoadProposer {

    /** An entry is read and checked as a whole, so loaded entries are no larger than produced ones. */
    private static final int RUN_BYTES = AppenderConfig.DEFAULT.entryBytesMax();

    private final PartitionStateMachine machine;
    private final LeaderContext leader;
    private final PartitionAppender appender;
    private final Executor reads;
    private @Nullable Validation validation; // guarded by this

    /**
     * The offsets from {@code expectedEnd} to {@code endOffset}. Those that no batch covers become empty batches.
     *
     * @param batches end to end and writable; owned by the proposer from the call on
     */
    public record Records(long expectedEnd, ByteBuffer batches, long endOffset) {}

    /**
     * @param rows how many table rows were received
     * @param complete whether the partition accepts no further records or rows
     */
    public record Progress(long startOffset, long endOffset, long rows, boolean complete) {}

    /** The check of the tables as they were in one state. A large one can outlast a request, whose retry then shares it. */
    private record Validation(LoadState state, CompletableFuture<Void> result) {}

    /** @param reads may wait for the disk */
    public LoadProposer(LeaderContext leader, PartitionAppender appender, Executor reads) {
        this.leader = leader;
        this.machine = leader.machine();
        this.appender = appender;
        this.reads = reads;
    }

    /**
     * Appends records and completes when they are committed.
     *
     * @throws BrokerException if the batches are invalid, in which case none is appended
     */
    public CompletableFuture<Void> append(Records records) {
        ByteBuffer batches = LoadedBatches.contiguous(
                records.batches(),
                records.expectedEnd(),
                records.endOffset(),
                BatchLimit.of(machine.features()).storedBytesMax());
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (ByteBuffer run : runs(batches)) {
            // Composed in order, because the first failure causes the mismatches after it.
            CompletableFuture<Appended> appended = appender.load(run);
            all = all.thenCompose(earlier -> appended).thenAccept(done -> {});
        }
        return all;
    }

    /** Splits the batches into runs that each fit one entry and one {@link io.gq.partition.machine.command.BatchDescriptor}. */
    private static List<ByteBuffer> runs(ByteBuffer batches) {
        List<ByteBuffer> runs = new ArrayList<>();
        int start = batches.position();
        int bytes = 0;
        long offsets = 0;
        for (RecordBatch batch : RecordBatches.in(batches)) {
            long more = batch.lastOffsetDelta() + 1L;
            if (bytes > 0 && (bytes + batch.sizeInBytes() > RUN_BYTES || offsets + more > Integer.MAX_VALUE)) {
                runs.add(batches.slice(start, bytes));
                start += bytes;
                bytes = 0;
                offsets = 0;
            }
            bytes += batch.sizeInBytes();
            offsets += more;
        }
        runs.add(batches.slice(start, bytes));
        return runs;
    }

    /**
     * Stores table rows, after all records. Rows that are already stored are ignored.
     *
     * @param topic the partition's own
     */
    public CompletableFuture<Void> putRows(RowTranslation.SourceRows rows, TopicId topic) {
        if (machine.loadState().complete()) {
            return CompletableFuture.completedFuture(null);
        }
        if (!machine.loading()) {
            throw LoadChecks.notLoading();
        }
        LoadRows all = RowTranslation.translate(rows, topic, machine.features());
        if (!all.last()) {
            return propose(all);
        }
        // Replicas interpret no row before the completion, so that is proposed separately, after the check.
        CompletableFuture<Void> stored = all.received() == 0
                ? CompletableFuture.completedFuture(null)
                : propose(new LoadRows(all.endOffset(), all.firstRow(), all.received(), false, all.rows()));
        LoadRows completion = new LoadRows(all.endOffset(), all.firstRow() + all.received(), 0, true, List.of());
        return stored.thenCompose(done -> validated(completion)).thenCompose(done -> propose(completion));
    }

    private synchronized CompletableFuture<Void> validated(LoadRows completion) {
        LoadState state = machine.loadState();
        if (state.complete() || completion.firstRow() == 0) {
            return CompletableFuture.completedFuture(null); // nothing unchecked can be activated
        }
        String mismatch = state.mismatch(completion, machine.appliedOffset());
        if (mismatch != null) {
            leader.checkLeads();
            throw new BrokerException(ErrorCode.LOAD_MISMATCH, mismatch);
        }
        if (validation == null
                || !validation.state().equals(state)
                || validation.result().isCompletedExceptionally()) {
            validation = new Validation(state, CompletableFuture.runAsync(this::validateTables, reads));
        }
        return validation.result();
    }

    private void validateTables() {
        try {
            machine.validateTables();
        } catch (BrokerException e) {
            // Another loader may have completed the partition, and the tables have then changed during the check.
            if (!machine.loadState().complete()) {
                throw e;
            }
        }
    }

    private CompletableFuture<Void> propose(LoadRows rows) {
        return leader.propose(timestampMs -> new PartitionCommand.Load(timestampMs, rows))
                .thenAccept(reply -> {});
    }

    public PartitionStateMachine machine() {
        return machine;
    }

    public Progress progress() {
        LoadState state = machine.loadState();
        return new Progress(
                machine.logStartOffset(),
                machine.appliedOffset(),
                state.rows(),
                state.complete() || !machine.loading());
    }
}
