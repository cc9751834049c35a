package io.gq.client.fake;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import org.jspecify.annotations.Nullable;

/** The waiting records that a purge removes. */
public final class FakeBacklog {

    private long records;
    private long removedBeforeFailure;
    private @Nullable ErrorCode failure;

    public synchronized void fill(long count) {
        records += count;
    }

    public synchronized long records() {
        return records;
    }

    /** Makes the next purge fail after it has removed some records, as it does when its leader is replaced. */
    public synchronized void interruptPurge(long removed, ErrorCode code) {
        removedBeforeFailure = removed;
        failure = code;
    }

    synchronized long purge() {
        ErrorCode code = failure;
        if (code != null) {
            failure = null;
            records -= removedBeforeFailure;
            throw new BrokerException(code, "The leader was replaced.");
        }
        long removed = records;
        records = 0;
        return removed;
    }
}
