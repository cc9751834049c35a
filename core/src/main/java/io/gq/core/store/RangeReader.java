package io.gq.core.store;

import io.gq.core.GroupId;
import java.util.function.BiPredicate;

/** Reads ranges of a {@link StateStore}. A read that fails throws a {@link io.gq.core.BrokerException}. */
public interface RangeReader {

    /** Visits the group's rows from {@code from} (inclusive) to {@code to} (exclusive) in unsigned byte order, until the visitor returns false. */
    void scan(GroupId group, byte[] from, byte[] to, BiPredicate<byte[], byte[]> visitor);
}
