package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BatchLimit;

/**
 * What one holder of large responses has charged to the fetch budget. Sizes up to that of a standard batch are ignored, so ordinary queues
 * do not depend on the budget. A response that changes hands is charged by its next holder before the previous one releases it.
 * Thread-safe.
 */
public final class LargeCharge {

    private final ByteBudget budget;
    private long charged; // guarded by this
    private boolean closed; // guarded by this

    public LargeCharge(ByteBudget budget) {
        this.budget = budget;
    }

    public static boolean isLarge(long bytes) {
        return BatchLimit.fitting(bytes) == BatchLimit.LARGE;
    }

    /** Charges bytes that were admitted earlier, even above the limit. Does nothing once closed. */
    public void add(long bytes) {
        if (isLarge(bytes)) {
            synchronized (this) {
                if (!closed) {
                    budget.charge(bytes);
                    charged += bytes;
                }
            }
        }
    }

    /** @throws BrokerException THROTTLED if the bytes are large and the budget is used up */
    public void admit(long bytes) {
        if (isLarge(bytes) && !budget.hasRoom()) {
            throw new BrokerException(
                    ErrorCode.THROTTLED, "Pending responses exceed fetch.process_bytes_max; retry the request.");
        }
        add(bytes);
    }

    /** Releases everything that was charged so far. */
    public void release() {
        long bytes;
        synchronized (this) {
            bytes = charged;
            charged = 0;
        }
        if (bytes > 0) {
            budget.release(bytes);
        }
    }

    /** Releases everything, and ignores a response that arrives later. Safe to repeat. */
    public void close() {
        synchronized (this) {
            closed = true;
        }
        release();
    }
}
