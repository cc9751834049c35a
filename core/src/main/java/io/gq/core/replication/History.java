package io.gq.core.replication;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;

/**
 * Divides Raft terms into histories. A group is created in history 0, and each recovery from a single replica starts a later one. A
 * replica never adopts a term of a later history than its own, so replicas that were abandoned cannot compete with the recovered ones.
 *
 * <p>Terms stay below 2^31, because batches and Kafka's protocol carry them as leader epochs. The ranges are part of the stored format.
 */
public final class History {

    private static final long FIRST_RECOVERED_TERM = 1L << 30;
    private static final long TERMS = 1L << 21;
    private static final int LAST = 512;
    private static final int NODE_SLOTS = 16;

    private History() {}

    /** The history to which the term belongs. */
    public static long of(long term) {
        return term < FIRST_RECOVERED_TERM ? 0 : 1 + (term - FIRST_RECOVERED_TERM) / TERMS;
    }

    /** Whether the first term belongs to a later history than the second. */
    public static boolean isLater(long term, long than) {
        return of(term) > of(than);
    }

    /**
     * The first term of a history after that of the given term. It depends on the survivor, so that two recoveries that know nothing of
     * each other start different histories.
     *
     * @throws BrokerException INVALID_REQUEST if no history is left, which takes at least 32 recoveries
     */
    public static long startAfter(long term, NodeId survivor) {
        long next = of(term) + 1;
        long history = next + Math.floorMod(survivor.value() - next, NODE_SLOTS);
        if (history > LAST) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "The partition has been recovered from a single replica too often. Restore it from a backup.");
        }
        return FIRST_RECOVERED_TERM + (history - 1) * TERMS;
    }
}
