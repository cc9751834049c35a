package io.gq.partition.leader.append;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BatchLimit;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.TimedBatch;

/** The size limits of batches and entries. Each check throws a {@link BrokerException} with the code MESSAGE_TOO_LARGE. */
final class AppendLimits {

    /** Raft allows 256 KB beside the payload. */
    private static final int COMMAND_BYTES_MAX = 250 << 10;

    /** Level 2 holds all records of a due batch as objects. The largest uncompressed batch has fewer. */
    private static final int LEVEL_2_DELAYED_MAX = 100_000;

    private final PartitionStateMachine machine;

    AppendLimits(PartitionStateMachine machine) {
        this.machine = machine;
    }

    /** Checks a producer's batch against the limits of the topic and the cluster. */
    void checkProduced(int bytes) {
        check(bytes, machine.config().batchBytesMax());
        checkReplicable("batchBytes", bytes, BatchLimit.STANDARD.producedBytesMax());
    }

    /** Checks a batch that the broker produces itself. */
    void checkInternal(int bytes) {
        check(bytes, BatchLimit.of(machine.features()).producedBytesMax());
    }

    /** Checks a batch that the broker derives from produced records, and may have added headers to. */
    void checkDerived(int bytes) {
        check(bytes, BatchLimit.of(machine.features()).storedBytesMax());
    }

    /** Checks a producer's batch, and the parts into which its delayed records have split it. */
    void checkSplit(int producedBytes, WaitingBatch split) {
        checkProduced(producedBytes);
        if (split.sizeInBytes() > BatchLimit.fitting(producedBytes).storedBytesMax()
                || split.commandBytes() > COMMAND_BYTES_MAX) {
            throw tooLarge("The batch mixes too many delayed and immediate records; send them in separate batches.");
        }
    }

    void checkDelayed(TimedBatch batch) {
        int delayed = batch.delayed().stream().mapToInt(DelayedBatch::records).sum();
        if (delayed > LEVEL_2_DELAYED_MAX && !machine.level3()) {
            throw tooLarge("delayed records in a batch: " + delayed + " (expected: <= " + LEVEL_2_DELAYED_MAX
                    + " at feature level 2)");
        }
    }

    void checkIds(int ids) {
        if (ids > RecordIds.MAX) {
            throw tooLarge("records with ids in a batch: " + ids + " or more (expected: <= " + RecordIds.MAX + ")");
        }
    }

    void checkEntry(ProposedEntry.Encoded entry) {
        int bytes = entry.command().remaining() + entry.payload().remaining();
        checkReplicable("entryBytes", bytes, BatchLimit.STANDARD.entryBytesMax());
    }

    /** A broker's max_message_size may already be higher than its cluster can replicate. */
    private void checkReplicable(String name, int bytes, int max) {
        if (bytes > max && BatchLimit.of(machine.features()) == BatchLimit.STANDARD) {
            throw tooLarge(name + ": " + bytes + " (expected: <= " + max + " below feature level 4; run gq-admin"
                    + " finalize-upgrade once every broker is upgraded)");
        }
    }

    private static void check(int bytes, int max) {
        if (bytes > max) {
            throw tooLarge("batchBytes: " + bytes + " (expected: <= " + max + ")");
        }
    }

    private static BrokerException tooLarge(String message) {
        return new BrokerException(ErrorCode.MESSAGE_TOO_LARGE, message);
    }
}
