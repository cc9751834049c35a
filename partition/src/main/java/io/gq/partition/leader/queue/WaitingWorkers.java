package io.gq.partition.leader.queue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** The credit of the workers to which an entry may lease the records that it makes available. Thread-safe. */
final class WaitingWorkers {

    /** Bounds the time of a draft if workers reject its records because of their tags or types. */
    private static final int WORKERS_MAX = 64;

    private final List<Credit> credits = new CopyOnWriteArrayList<>();
    private final AtomicInteger turn = new AtomicInteger();

    /** @return removes the credit */
    Runnable add(Credit credit) {
        credits.add(credit);
        return () -> credits.remove(credit);
    }

    /** Each call starts with the next worker. */
    List<Credit> inTurn() {
        List<Credit> workers = new ArrayList<>(credits);
        Collections.rotate(workers, -turn.getAndIncrement());
        return workers.subList(0, Math.min(WORKERS_MAX, workers.size()));
    }
}
