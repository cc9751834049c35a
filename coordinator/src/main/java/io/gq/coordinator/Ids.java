package io.gq.coordinator;

import com.google.protobuf.ByteString;
import io.gq.core.TopicId;
import java.nio.ByteBuffer;
import java.util.UUID;

/** Topic ids as they lie in records: 16 bytes, big-endian. */
public final class Ids {

    private Ids() {}

    public static ByteString of(TopicId id) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.value().getMostSignificantBits())
                .putLong(id.value().getLeastSignificantBits())
                .flip();
        return ByteString.copyFrom(bytes);
    }

    public static TopicId topic(ByteString bytes) {
        ByteBuffer in = bytes.asReadOnlyByteBuffer();
        return new TopicId(new UUID(in.getLong(), in.getLong()));
    }
}
