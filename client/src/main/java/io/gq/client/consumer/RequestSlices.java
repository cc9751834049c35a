package io.gq.client.consumer;

import java.util.ArrayList;
import java.util.List;

/** Divides partitions among as few requests as a broker accepts. */
final class RequestSlices {

    /** The default of a broker's {@code fetch.partitions_max}. */
    private static final int PARTITIONS_MAX = 1_000;

    private RequestSlices() {}

    /** Returns views of the list. */
    static <T> List<List<T>> of(List<T> partitions) {
        List<List<T>> slices = new ArrayList<>(1);
        for (int from = 0; from < partitions.size(); from += PARTITIONS_MAX) {
            slices.add(partitions.subList(from, Math.min(partitions.size(), from + PARTITIONS_MAX)));
        }
        return slices;
    }
}
