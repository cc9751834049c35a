package io.gq.broker.config;

/** Derives how many partition replicas a broker can hold from its heap. */
public final class ReplicaBudget {
    /** A replica that is being written holds up to half of this. The other half is for the broker's shared caches and buffers. */
    private static final long HEAP_BYTES_PER_REPLICA = 128 << 10;

    private ReplicaBudget() {}

    /** @param configured {@code storage.replicas_max} */
    public static int ofThisProcess(int configured) {
        return configured > 0 ? configured : of(Runtime.getRuntime().maxMemory());
    }

    static int of(long heapBytes) {
        return (int) Math.min(Integer.MAX_VALUE, heapBytes / HEAP_BYTES_PER_REPLICA);
    }
}
