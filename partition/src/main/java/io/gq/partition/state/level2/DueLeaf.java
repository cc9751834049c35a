package io.gq.partition.state.level2;

import io.gq.partition.state.delay.DelayedBatch;
import java.util.Arrays;

/** Up to {@link #BATCHES_MAX} batches in their order, twenty bytes each. */
final class DueLeaf {

    static final int BATCHES_MAX = 512;

    private static final int BATCHES_MIN = 8;

    private long[] dues = new long[BATCHES_MIN];
    private long[] offsets = new long[BATCHES_MIN];
    private int[] records = new int[BATCHES_MIN];
    private int size;
    /** Somebody reads it: whoever changes it takes a copy. */
    private boolean shared;

    int size() {
        return size;
    }

    DelayedBatch get(int at) {
        return new DelayedBatch(dues[at], offsets[at], records[at]);
    }

    long offset(int at) {
        return offsets[at];
    }

    /** Where it stands; or, as of {@link Arrays#binarySearch}, where it would stand. */
    int find(DelayedBatch batch) {
        int low = 0;
        int high = size - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Long.compare(dues[middle], batch.dueMs());
            if (order == 0) {
                order = Long.compare(offsets[middle], batch.offset());
            }
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    void insert(int at, DelayedBatch batch) {
        if (size == dues.length) {
            resize(Math.min(BATCHES_MAX, 2 * size));
        }
        move(at, at + 1, size - at);
        dues[at] = batch.dueMs();
        offsets[at] = batch.offset();
        records[at] = batch.records();
        size++;
    }

    void remove(int at) {
        move(at + 1, at, size - at - 1);
        size--;
    }

    private void move(int from, int to, int count) {
        System.arraycopy(dues, from, dues, to, count);
        System.arraycopy(offsets, from, offsets, to, count);
        System.arraycopy(records, from, records, to, count);
    }

    private void resize(int capacity) {
        dues = Arrays.copyOf(dues, capacity);
        offsets = Arrays.copyOf(offsets, capacity);
        records = Arrays.copyOf(records, capacity);
    }

    /** Moves its upper half out. */
    DueLeaf split() {
        int half = size / 2;
        DueLeaf upper = new DueLeaf();
        upper.dues = Arrays.copyOfRange(dues, half, dues.length);
        upper.offsets = Arrays.copyOfRange(offsets, half, offsets.length);
        upper.records = Arrays.copyOfRange(records, half, records.length);
        upper.size = size - half;
        size = half;
        return upper;
    }

    /** From now on it stays as it is. */
    DueLeaf share() {
        shared = true;
        return this;
    }

    /** This leaf, or a copy if somebody reads it. */
    DueLeaf own() {
        if (!shared) {
            return this;
        }
        DueLeaf copy = new DueLeaf();
        copy.dues = dues.clone();
        copy.offsets = offsets.clone();
        copy.records = records.clone();
        copy.size = size;
        return copy;
    }
}
