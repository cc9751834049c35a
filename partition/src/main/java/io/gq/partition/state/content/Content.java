package io.gq.partition.state.content;

import io.gq.core.record.DecodeGate;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordHeader;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What stands for the keys, values and headers of a batch's records: half of their SHA-256. Equal for equal records, however they are packed and whatever
 * time they carry.
 */
public record Content(long high, long low) {

    /** Stands for nothing: the record at this place repeats another one with its id. */
    public static final Content REPEATED = new Content(0, 0);

    /** W3C trace context, which differs between two sends of the same record. */
    private static final Set<String> TRACE_HEADERS = Set.of("traceparent", "tracestate");

    private static final MessageDigest UNUSED_SHA_256 = newSha256();

    /**
     * @param ignoreTrace false below feature level 3, where the next leader may be a broker that hashes every header
     * @throws io.gq.core.record.CorruptBatchException where the bytes are wrong
     */
    public static Content of(RecordBatch batch, boolean ignoreTrace) {
        return DecodeGate.call(() -> hash(batch, ignoreTrace));
    }

    private static Content hash(RecordBatch batch, boolean ignoreTrace) {
        MessageDigest digest = sha256();
        for (Record record : batch.records()) {
            add(digest, record.key());
            add(digest, record.value());
            for (RecordHeader header : record.headers()) {
                if (ignoreTrace && TRACE_HEADERS.contains(header.key())) {
                    continue;
                }
                add(digest, ByteBuffer.wrap(header.key().getBytes(StandardCharsets.UTF_8)));
                add(digest, header.value());
            }
            digest.update((byte) 2); // the record ends
        }
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        return new Content(hash.getLong(), hash.getLong());
    }

    /** What stands for a record with the id. */
    public static Content ofId(ByteBuffer id) {
        MessageDigest digest = sha256();
        digest.update((byte) 3); // no content begins like this
        digest.update(id.duplicate());
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        return new Content(hash.getLong(), hash.getLong());
    }

    /** Derives the identity of a job from the hash of its id. The high half stays, so that jobs can be found by id alone. */
    public Content withKey(@Nullable ByteBuffer key) {
        MessageDigest digest = sha256();
        digest.update(encode(new Encoder()).toArray());
        add(digest, key);
        return new Content(high, ByteBuffer.wrap(digest.digest()).getLong());
    }

    Encoder encode(Encoder out) {
        return out.i64(high).i64(low);
    }

    static Content decode(Decoder in) {
        return new Content(in.i64(), in.i64());
    }

    private static void add(MessageDigest digest, @Nullable ByteBuffer bytes) {
        digest.update((byte) (bytes == null ? 0 : 1));
        if (bytes != null) {
            digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.remaining()));
            digest.update(bytes.duplicate());
        }
    }

    /** Copying a digest is several times cheaper than looking up its provider. */
    private static MessageDigest sha256() {
        try {
            return (MessageDigest) UNUSED_SHA_256.clone();
        } catch (CloneNotSupportedException e) {
            return newSha256();
        }
    }

    private static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK has it
        }
    }
}
