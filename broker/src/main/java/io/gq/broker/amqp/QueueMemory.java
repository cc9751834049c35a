package io.gq.broker.amqp;

import java.util.HashMap;
import java.util.Map;

/** Bounds the messages of a broker's in-memory queues. A user gets half of that, so that one cannot exhaust it. Thread-safe. */
final class QueueMemory {

    static final long BYTES_MAX = 64 << 20;
    static final long OWNER_BYTES_MAX = BYTES_MAX / 2;

    private final Map<String, Long> byOwner = new HashMap<>();
    private long used;

    synchronized long used() {
        return used;
    }

    synchronized boolean tryCharge(QueueRef queue, long bytes) {
        String owner = queue.owner();
        if (used + bytes > BYTES_MAX
                || (!owner.isEmpty() && byOwner.getOrDefault(owner, 0L) + bytes > OWNER_BYTES_MAX)) {
            return false;
        }
        change(owner, bytes);
        return true;
    }

    synchronized void release(QueueRef queue, long bytes) {
        change(queue.owner(), -bytes);
    }

    private void change(String owner, long bytes) {
        used += bytes;
        byOwner.merge(owner, bytes, Long::sum);
        byOwner.remove(owner, 0L);
    }
}
