package io.gq.broker.host;

import java.util.concurrent.atomic.AtomicLong;

/** The client bytes that a replica has handled since the last scrape. Thread-safe. */
public final class ReplicaTraffic {

    private final AtomicLong produced = new AtomicLong();
    private final AtomicLong fetched = new AtomicLong();

    public void produced(int bytes) {
        produced.addAndGet(bytes);
    }

    public void fetched(int bytes) {
        fetched.addAndGet(bytes);
    }

    public long takeProducedBytes() {
        return produced.getAndSet(0);
    }

    public long takeFetchedBytes() {
        return fetched.getAndSet(0);
    }
}
