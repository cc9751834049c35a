package io.gq.core.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A record header. Headers are ordered, and a record may have several with the same key.
 *
 * @param value the remaining bytes of this buffer, or null
 */
public record RecordHeader(String key, @Nullable ByteBuffer value) {

    /** Key and value as text, for logs. */
    @Override
    public String toString() {
        return key + "=" + (value == null ? "null" : StandardCharsets.UTF_8.decode(value.duplicate()));
    }
}
