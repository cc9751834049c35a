package io.gq.partition.state.queue;

import io.gq.core.record.Debounce;
import io.gq.core.record.Record;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The series of a debounced job, and how long the job waits for a successor.
 *
 * @param id a hash of the job's key and type. {@link Mark#key} is too short to justify a cancellation
 */
public record Series(UUID id, Debounce debounce) {

    private static final long NO_MAX = -1;

    /**
     * Returns null unless the record is debounced.
     *
     * @param scope separates it from other series with the same key and type
     */
    static @Nullable Series of(Record record, @Nullable ByteBuffer type, String scope) {
        ByteBuffer key = record.key();
        Debounce debounce = key == null ? null : Debounce.in(record.headers()).orElse(null);
        if (key == null || debounce == null) {
            return null;
        }
        MessageDigest digest = sha256();
        digest.update(new Encoder().text(scope).i32(key.remaining()).toArray());
        digest.update(key.duplicate());
        if (type != null) {
            digest.update(type.duplicate());
        }
        return new Series(new Decoder(digest.digest()).uuid(), debounce);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform has SHA-256.", e);
        }
    }

    /** Orders the jobs of the series. */
    long key() {
        return id.getMostSignificantBits() | 1;
    }

    /** The log time from which a job that enters now may start. */
    long readyMs(long firstMs, long nowMs) {
        long readyMs = nowMs + debounce.waitMs();
        return debounce.maxMs().isEmpty()
                ? readyMs
                : Math.min(readyMs, firstMs + debounce.maxMs().getAsLong());
    }

    Encoder encode(Encoder out) {
        return out.uuid(id).i64(debounce.waitMs()).i64(debounce.maxMs().orElse(NO_MAX));
    }

    static Series decode(Decoder in) {
        UUID id = in.uuid();
        long waitMs = in.i64();
        long maxMs = in.i64();
        return new Series(id, new Debounce(waitMs, maxMs == NO_MAX ? OptionalLong.empty() : OptionalLong.of(maxMs)));
    }
}
