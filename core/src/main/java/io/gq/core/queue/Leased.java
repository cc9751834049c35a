package io.gq.core.queue;

import io.gq.core.record.BatchLimit;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * A range of records that was leased to a worker.
 *
 * @param to exclusive; the worker also acknowledges offsets that hold no record
 * @param token identifies the lease in settlements
 * @param attempts earlier failed attempts
 * @param batches read-only, complete record batches that contain the records and possibly others; several ranges may share one buffer
 * @param steps those of a job that has any, which is then the range's only record
 */
public record Leased(
        int partition,
        long from,
        long to,
        long token,
        int attempts,
        Isolation isolation,
        ByteBuffer batches,
        List<JobStep> steps) {

    /** Describes records without steps. */
    public Leased(
            int partition, long from, long to, long token, int attempts, Isolation isolation, ByteBuffer batches) {
        this(partition, from, to, token, attempts, isolation, batches, List.of());
    }

    /** Returns the size of the large batches that the ranges carry, counting each buffer once. */
    public static long largeBytes(List<Leased> ranges) {
        List<ByteBuffer> large = ranges.stream()
                .map(Leased::batches)
                .filter(batches -> BatchLimit.fitting(batches.remaining()) == BatchLimit.LARGE)
                .toList();
        if (large.isEmpty()) {
            return 0;
        }
        Set<ByteBuffer> distinct = Collections.newSetFromMap(new IdentityHashMap<>());
        distinct.addAll(large);
        return distinct.stream().mapToLong(ByteBuffer::remaining).sum();
    }

    /** How a worker keeps a record that may have crashed an earlier worker from harming others. */
    public enum Isolation {
        NONE,
        /** Process no other suspect at the same time. */
        SUSPECT,
        /** A suspect on its last attempt: process nothing else at the same time. */
        EXCLUSIVE
    }
}
