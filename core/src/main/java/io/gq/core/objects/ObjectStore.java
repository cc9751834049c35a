package io.gq.core.objects;

import io.gq.core.io.IoConsumer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;

/**
 * Named objects of at most {@link #OBJECT_BYTES_MAX} bytes. Implementations are thread-safe, and every call is safe to retry.
 *
 * <p>A name is a relative path whose segments consist of letters, digits and {@code ._=@+-}, and do not start with a dot. Any other name
 * is an {@link IllegalArgumentException}. The message of an {@link IOException} names the object.
 */
public interface ObjectStore extends AutoCloseable {

    int OBJECT_BYTES_MAX = 64 << 20;

    enum Availability {
        ONLINE,
        /** Archived, but a temporary copy can be read. */
        RETRIEVED,
        ARCHIVED
    }

    /** @param modified when the object was written, by the store's clock */
    record Entry(String name, long bytes, Instant modified, Availability availability) {}

    /**
     * Stores the buffer's remaining bytes, without changing its position, and replaces any object of that name. The object is durable
     * when this returns. Readers never see a part of it, even after a crash.
     */
    void put(String name, ByteBuffer content) throws IOException;

    /**
     * Like {@link #put}, but never replaces an object. Of several concurrent calls with different content, one succeeds. If the store has
     * no atomic way to do this, the check and the write are two steps, so the caller must also keep other writers away.
     *
     * @return false if the name is taken by an object with different content
     */
    boolean putIfAbsent(String name, ByteBuffer content) throws IOException;

    /**
     * Returns the complete object, or empty if it does not exist.
     *
     * @throws ArchivedObjectException if it has to be retrieved from an archive first
     * @throws OversizedObjectException if it is larger than any object that this interface writes
     */
    Optional<byte[]> get(String name) throws IOException;

    /**
     * Returns a part of the object, which is shorter than {@code length} only if the object ends before it does. The result is empty if
     * the object does not exist.
     *
     * @param length 1 to {@link #OBJECT_BYTES_MAX}
     * @throws ArchivedObjectException if it has to be retrieved from an archive first
     */
    Optional<byte[]> get(String name, int position, int length) throws IOException;

    /**
     * Streams the objects whose names start with the prefix, in no particular order. Files with invalid names are skipped. Objects
     * that are written or deleted meanwhile may be included or not.
     */
    void list(String prefix, IoConsumer<Entry> entries) throws IOException;

    /** Deletes the object durably. It is not an error if the object does not exist. */
    void delete(String name) throws IOException;

    /** The path or URL of an object, for messages. The empty name stands for the store itself. */
    String locationOf(String name);

    @Override
    void close();
}
