package io.gq.broker.letters;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.queue.LetterId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The position of a scan in the ledger.
 *
 * @param end the position at which the next letter would have been written when the scan started
 * @param after the last letter that was examined, or null at the start
 */
record LetterCursor(LetterId end, @Nullable LetterId after) {

    private static final int BYTES = 2 * (3 * Long.BYTES + Integer.BYTES);

    /** Whether the letter's topic is the one that is being scanned, and the letter is older than the scan. */
    boolean covers(LetterId id) {
        return id.topic().equals(end.topic()) && (id.partition() != end.partition() || id.offset() < end.offset());
    }

    /** The encoded cursor that continues after a letter. */
    ByteBuffer continueAfter(LetterId last) {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        for (LetterId id : List.of(end, last)) {
            UUID topic = id.topic().value();
            out.putLong(topic.getMostSignificantBits())
                    .putLong(topic.getLeastSignificantBits())
                    .putInt(id.partition())
                    .putLong(id.offset());
        }
        return out.flip();
    }

    static LetterCursor decode(ByteBuffer cursor) {
        if (cursor.remaining() != BYTES) {
            throw invalid();
        }
        ByteBuffer in = cursor.duplicate();
        return new LetterCursor(readId(in), readId(in));
    }

    private static LetterId readId(ByteBuffer in) {
        LetterId id = new LetterId(new TopicId(new UUID(in.getLong(), in.getLong())), in.getInt(), in.getLong());
        if (id.partition() < 0 || id.offset() < 0) {
            throw invalid();
        }
        return id;
    }

    private static BrokerException invalid() {
        return new BrokerException(
                ErrorCode.INVALID_REQUEST, "The cursor is not valid; pass the one from the previous response.");
    }

    /** The leading letters that are in the same partition. */
    static List<LetterId> firstPartition(List<LetterId> sorted) {
        LetterId first = sorted.get(0);
        return sorted.stream()
                .takeWhile(
                        id -> id.partition() == first.partition() && id.topic().equals(first.topic()))
                .toList();
    }

    static LetterId endOfPartition(LetterId id) {
        return new LetterId(id.topic(), id.partition(), Long.MAX_VALUE);
    }
}
