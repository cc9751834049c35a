package io.gq.broker.config;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Derives how many partition replicas a broker can hold from its heap and its limit on open files. */
public final class ReplicaBudget {
    /** Mostly the cached end of the Raft log of a partition that is being written. */
    private static final long HEAP_BYTES_PER_REPLICA = 512 << 10;

    private static final long FILES_PER_REPLICA = 8;

    private ReplicaBudget() {}

    /** @param configured {@code storage.replicas_max} */
    public static int ofThisProcess(int configured) {
        long filesMax = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
        return configured > 0 ? configured : of(Runtime.getRuntime().maxMemory(), filesMax);
    }

    static int of(long heapBytes, long filesMax) {
        long files = filesMax < 0 ? Long.MAX_VALUE : filesMax; // negative means unlimited
        return (int)
                Math.min(Integer.MAX_VALUE, Math.min(heapBytes / HEAP_BYTES_PER_REPLICA, files / FILES_PER_REPLICA));
    }
}
