package io.gq.partition.leader.tier;

import io.gq.core.BrokerException;
import io.gq.core.record.BatchThinning;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.tier.TierCommand;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentName;
import io.gq.partition.tier.ExtentWriter;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Uploads a partition's extents, one at a time, for one term. Its steps must not overlap. */
final class Uploader {

    private static final int READ_BYTES = 1 << 20;

    /** @param obsolete the object that the catalogue no longer needs once the command is accepted */
    private record Proposal(
            TierCommand command, ExtentName name, @Nullable ExtentName obsolete) {}

    private final LeaderContext leader;
    private final PartitionStateMachine machine;
    private final long term;
    private final TierLeader.Outside outside;

    /** It was proposed, and may or may not be in the catalogue. Only a repeated proposal can tell, and until then it must not be deleted. */
    private volatile @Nullable Proposal undecided;

    /** It may be in the store, but is not in the catalogue and never will be. */
    private volatile @Nullable ExtentName abandoned;

    Uploader(LeaderContext leader, long term, TierLeader.Outside outside) {
        this.leader = leader;
        this.machine = leader.machine();
        this.term = term;
        this.outside = outside;
    }

    boolean hasUnfinishedUpload() {
        return undecided != null || abandoned != null;
    }

    /** Settles what an earlier step has left. */
    CompletableFuture<Void> finish() {
        Proposal proposal = undecided;
        return proposal != null
                ? catalogue(proposal)
                : CompletableFuture.runAsync(this::deleteAbandoned, outside.uploads());
    }

    /** Uploads the next stable batches, and adds them to the catalogue. */
    CompletableFuture<Void> upload(int bytesMax) {
        return run(() -> store(machine.tierStatus().uploadedEndOffset(), machine.lastStableOffset(), bytesMax)
                .map(extent -> new Proposal(new TierCommand.Uploaded(extent), extent.name(), null)));
    }

    /** Uploads those batches of an extent that are still local, and replaces them in the catalogue. */
    CompletableFuture<Void> replace(Extent damaged) {
        return run(() -> store(
                        Math.max(damaged.firstOffset(), machine.localStartOffset()),
                        damaged.endOffset(),
                        damaged.batchBytes())
                .map(extent -> new Proposal(
                        new TierCommand.Replaced(damaged.name(), extent),
                        extent.name(),
                        extent.firstOffset() == damaged.firstOffset() ? damaged.name() : null)));
    }

    private CompletableFuture<Void> run(Supplier<Optional<Proposal>> upload) {
        return CompletableFuture.supplyAsync(upload, outside.uploads())
                .thenCompose(
                        stored -> stored.map(this::catalogue).orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    private Optional<Extent> store(long from, long to, int bytesMax) {
        if (machine.leaderTerm() != term || from >= to) {
            return Optional.empty();
        }
        ExtentWriter.Written written;
        try {
            written = copy(from, to, bytesMax);
        } catch (BrokerException e) {
            if (from < machine.localStartOffset()) {
                return Optional.empty(); // retention has deleted the records meanwhile
            }
            throw e;
        }
        outside.uploads().charge(written.extent().objectBytes());
        abandoned = written.extent().name();
        machine.tiers().objects().put(written.extent().name(), written.content());
        return Optional.of(written.extent());
    }

    private ExtentWriter.Written copy(long from, long to, int bytesMax) {
        RecordBatch first = firstBatch(from);
        ExtentName name =
                new ExtentName(first.baseOffset(), term, outside.random().nextLong());
        ExtentWriter writer =
                new ExtentWriter(name, bytesMax, machine.tiers().estimateBytes(from, to) + READ_BYTES / 16);
        boolean open = writer.add(first);
        while (open && writer.endOffset() < to) {
            Iterator<RecordBatch> batches = RecordBatches.in(
                            machine.read(writer.endOffset(), READ_BYTES).batches())
                    .iterator();
            open = batches.hasNext();
            while (open && batches.hasNext() && writer.endOffset() < to) {
                open = writer.add(batches.next());
            }
        }
        return writer.finish();
    }

    /** It starts below the offset if the log start is inside it. */
    private RecordBatch firstBatch(long offset) {
        ByteBuffer bytes = machine.read(offset, 1).batches();
        RecordBatch batch = RecordBatch.at(bytes, bytes.position());
        if (batch.recordsCount() > 0 || batch.baseOffset() == offset) {
            return batch;
        }
        // Compaction merges empty batches, also across the end of an earlier extent.
        return RecordBatch.at(
                BatchThinning.placeholder(offset, (int) (batch.nextOffset() - offset), batch.leaderEpoch()), 0);
    }

    private CompletableFuture<Void> catalogue(Proposal proposal) {
        undecided = proposal;
        abandoned = null;
        return leader.submit(timeMs -> new PartitionCommand.Tier(timeMs, proposal.command()), 0)
                .thenCompose(outcome -> {
                    abandoned = outcome.error() == null ? proposal.obsolete() : proposal.name();
                    undecided = null;
                    return abandoned == null ? CompletableFuture.completedFuture(null) : finish();
                });
    }

    private void deleteAbandoned() {
        ExtentName name = abandoned;
        if (name != null) {
            try {
                machine.tiers().objects().delete(name);
            } catch (BrokerException e) {
                throw new BrokerException(
                        e.code(),
                        "An upload failed, and the next one waits until its remains are removed. " + e.getMessage(),
                        e);
            }
            abandoned = null;
        }
    }
}
