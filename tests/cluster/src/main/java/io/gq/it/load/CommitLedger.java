package io.gq.it.load;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Turns one group's commits in one partition into a sequence that only a faulty broker makes decrease. Thread-safe.
 *
 * <p>Kafka's commits carry no sequence number. One that was never acknowledged may still be applied after a later one, so the offset
 * may go back to exactly such a commit, and to nothing else.
 */
final class CommitLedger {

    private final LongConsumer history;
    private final List<Long> unacknowledged = new ArrayList<>();
    private long sentMax;
    private long acknowledgedMax;
    private long recorded;

    CommitLedger(LongConsumer history) {
        this.history = history;
    }

    /** Whether to send this commit, once. A member that is rereading records does not move the offset back. */
    synchronized boolean begin(long offset) {
        if (offset < sentMax) {
            return false;
        }
        sentMax = offset;
        unacknowledged.add(offset);
        return true;
    }

    synchronized void acknowledge(long offset) {
        unacknowledged.remove(Long.valueOf(offset));
        acknowledgedMax = Math.max(acknowledgedMax, offset);
    }

    /** Called by the only observer before its request: the response must reflect everything acknowledged so far. */
    synchronized void beforeFetch() {
        if (acknowledgedMax > recorded) {
            record(acknowledgedMax);
        }
    }

    synchronized void fetched(long offset) {
        if (offset > recorded || (offset < recorded && !unacknowledged.contains(offset))) {
            record(offset);
        }
    }

    synchronized long committed() {
        return recorded;
    }

    private void record(long offset) {
        recorded = offset;
        history.accept(offset);
    }
}
