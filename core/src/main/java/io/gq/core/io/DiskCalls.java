package io.gq.core.io;

import java.io.IOException;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The calls to a disk that have not returned yet. Thread-safe. */
public final class DiskCalls {

    /** A call that changes something on the disk. */
    public interface Call {
        void run() throws IOException;
    }

    private static final class Outstanding {
        final long sinceNanos;

        Outstanding(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    private final LongSupplier nanoClock;
    private final Set<Outstanding> outstanding = ConcurrentHashMap.newKeySet();

    public DiskCalls(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    public void run(Call call) throws IOException {
        Object token = begin();
        try {
            call.run();
        } finally {
            end(token);
        }
    }

    Object begin() {
        Outstanding call = new Outstanding(nanoClock.getAsLong());
        outstanding.add(call);
        return call;
    }

    void end(Object token) {
        outstanding.remove(token);
    }

    /** How long the oldest call has been outstanding; empty if there is none. */
    public OptionalLong longestNanos() {
        long now = nanoClock.getAsLong();
        return outstanding.stream().mapToLong(call -> now - call.sinceNanos).max();
    }
}
