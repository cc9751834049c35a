package io.gq.raft.wal;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a group takes over from the write-ahead log when it opens.
 *
 * @param registration set if the group has no files
 * @param voted whether its vote is later than the one in its files
 * @param startIndex identifies the open segment
 * @param position the end of that segment's file, where the entries belong
 * @param entries encoded, from {@code storedEndIndex} to {@code endIndex}
 */
public record LoggedTail(
        LoggedGroup source,
        @Nullable ByteBuffer registration,
        boolean voted,
        long startIndex,
        long position,
        ByteBuffer entries,
        long storedEndIndex,
        long endIndex) {}
