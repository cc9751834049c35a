package io.gq.partition.leader.append;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.RecordBatch;
import io.gq.partition.state.producer.AppendedBatch;
import io.gq.partition.state.transaction.OpenTransaction;
import io.gq.partition.state.transaction.TransactionTable;
import io.gq.partition.state.transaction.TransactionTag;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The transactions that are open after the last batch that a session accepted, whether or not it is applied yet. Guarded by the appender's
 * lock.
 */
final class SessionTransactions {

    private record Open(long number, short epoch) {}

    private final TransactionTable applied;
    private final Map<Long, Open> open = new HashMap<>();

    /** The producers whose next batch has been admitted, and for which no marker has arrived since. */
    private final Set<Long> admitted = new HashSet<>();

    /** @param applied includes every entry in the log */
    SessionTransactions(TransactionTable applied) {
        this.applied = applied;
        applied.open().forEach(one -> open.put(one.producerId(), new Open(one.number(), one.epoch())));
    }

    /** Starts watching for the producer's markers. Returns the number of its open transaction, if that has the batch's epoch. */
    OptionalLong admit(RecordBatch batch) {
        admitted.add(batch.producerId());
        Open current = open.get(batch.producerId());
        return current != null && current.epoch() == batch.producerEpoch()
                ? OptionalLong.of(current.number())
                : OptionalLong.empty();
    }

    /** Stops watching. Returns false if a marker arrived, or if the batch was admitted by another session. */
    boolean release(long producerId) {
        return admitted.remove(producerId);
    }

    /** Returns the tag for a batch of the transaction with this number. */
    TransactionTag tag(long producerId, long number, String transactionalId, int openMax) {
        Open current = open.get(producerId);
        if (current != null && current.number() != number) {
            throw new BrokerException(
                    ErrorCode.TRANSACTION_COMPLETING,
                    "An earlier transaction of '" + transactionalId + "' is still open in this partition.");
        }
        if (current == null && open.size() >= openMax) {
            throw new BrokerException(
                    ErrorCode.THROTTLED, "The partition has reached its limit of " + openMax + " open transactions.");
        }
        return new TransactionTag(
                TransactionTag.Kind.RECORDS, producerId, number, current == null ? transactionalId : "");
    }

    boolean isOpen(long producerId) {
        return !open.isEmpty() && open.containsKey(producerId);
    }

    /** Whether an applied batch of the same producer belongs to the tagged batch's transaction. */
    boolean includes(TransactionTag tag, AppendedBatch batch) {
        OpenTransaction current = applied.open(tag.producerId());
        return current != null && current.number() == tag.number() && batch.baseOffset() >= current.firstOffset();
    }

    void accepted(TransactionTag tag, short epoch) {
        if (tag.isMarker()) {
            admitted.remove(tag.producerId());
            open.computeIfPresent(tag.producerId(), (id, current) -> tag.ends(current.number()) ? null : current);
        } else {
            open.putIfAbsent(tag.producerId(), new Open(tag.number(), epoch));
        }
    }
}
