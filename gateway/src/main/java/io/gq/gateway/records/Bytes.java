package io.gq.gateway.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Cluster;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Stored bytes as text if they are valid UTF-8, and otherwise as Base64. */
public record Bytes(String encoding, String data, int size, boolean truncated) {

    public static final int PREVIEW = 4 << 10;

    public static final int COMPLETE_MIN = 4 << 20;

    /** Returns the size up to which a record is returned completely. Only a compressed or imported one can be larger. */
    public static int complete(Cluster cluster, Principal principal) {
        return Math.max(COMPLETE_MIN, cluster.local().cluster().node(principal).batchBytesMax());
    }

    public static @Nullable Bytes of(@Nullable ByteBuffer bytes, int bytesMax) {
        if (bytes == null) {
            return null;
        }
        int size = bytes.remaining();
        boolean truncated = size > bytesMax;
        ByteBuffer shown = bytes.slice().limit(Math.min(size, bytesMax));
        CharBuffer text = CharBuffer.allocate(shown.remaining());
        // A character that the truncation splits is left out.
        return UTF_8.newDecoder().decode(shown.duplicate(), text, !truncated).isError()
                ? new Bytes(
                        "base64",
                        UTF_8.decode(Base64.getEncoder().encode(shown)).toString(),
                        size,
                        truncated)
                : new Bytes("utf8", text.flip().toString(), size, truncated);
    }

    public static int length(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.data().length();
    }
}
