package io.gq.partition.leader.queue;

import io.gq.partition.tier.NotLocalException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Wakes a queue when the evicted records that it could not read are loaded. Thread-safe. */
final class AwaitedRemoteRead {

    private final Executor executor;
    private final Runnable wake;
    private final AtomicBoolean waiting = new AtomicBoolean();

    AwaitedRemoteRead(Executor executor, Runnable wake) {
        this.executor = executor;
        this.wake = wake;
    }

    /** Workers poll while a load takes long, so only one is awaited at a time. */
    void await(NotLocalException load) {
        if (waiting.compareAndSet(false, true)) {
            load.whenLoaded(() -> {
                waiting.set(false);
                executor.execute(wake);
            });
        }
    }
}
