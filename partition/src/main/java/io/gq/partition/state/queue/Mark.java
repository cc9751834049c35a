package io.gq.partition.state.queue;

import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * What a queue stores about a record so that it can order, categorize and list it without reading the log.
 *
 * @param key a hash of the record's key, or {@link #NO_KEY}. Keys with the same hash share their order and limits
 * @param limited whether the key is subject to limits; otherwise its records are delivered one at a time, in order
 * @param tags the tags that a worker needs
 * @param id the job's id, or empty
 * @param keyText the start of a job's key, for display
 * @param hasOptions whether the record may have its own time to live, attempt limit or backoff
 * @param timed whether its {@link Delivery} stores times, which a job's does from feature level 4 on
 * @param batch the batch that counts the job, or empty
 * @param series null unless the job is debounced
 */
public record Mark(
        long key,
        boolean limited,
        int priority,
        String tags,
        String type,
        String id,
        String keyText,
        boolean hasOptions,
        boolean timed,
        String batch,
        @Nullable Series series) {

    public static final long NO_KEY = 0;

    /** For a record that the queue has not indexed. */
    public static final Mark NONE = new Mark(NO_KEY, false, 0, "", "", "", "", true);

    private static final int TEXT_MAX = 255;
    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final int KEYED = 1;
    private static final int LIMITED = 2;
    private static final int OPTIONS = 4;
    private static final int KEY_IS_ID = 8;
    private static final int TIMED = 16;
    private static final int IN_BATCH = 32;
    private static final int DEBOUNCED = 64;

    public Mark {
        if (priority < 0 || priority > BrokerHeaders.PRIORITY_MAX) {
            throw new IllegalArgumentException(
                    "priority: " + priority + " (expected: 0 to " + BrokerHeaders.PRIORITY_MAX + ")");
        }
    }

    /** A mark as feature level 3 stores it. */
    public Mark(
            long key,
            boolean limited,
            int priority,
            String tags,
            String type,
            String id,
            String keyText,
            boolean hasOptions) {
        this(key, limited, priority, tags, type, id, keyText, hasOptions, false, "", null);
    }

    public static Mark of(Record record, QueueLayout layout) {
        BrokerHeaders headers = BrokerHeaders.orNone(record.headers());
        ByteBuffer type = null;
        for (RecordHeader header : record.headers()) {
            type = header.key().equals(BrokerHeaders.JOB_TYPE) ? header.value() : type;
        }
        String batch = headers.id().isPresent() ? BatchHeaders.member(record.headers()) : "";
        // Children wait only for their siblings. Behind their parent, which waits for them, they would never start.
        String siblings = ChildBatches.isName(batch) ? batch : "";
        Series series = headers.id().isPresent() ? Series.of(record, type, siblings) : null;
        long key = series == null ? NO_KEY : series.key();
        if (layout.byKey() || layout.keys().any()) {
            key = hash(record.key(), layout.keys().any() ? "" : siblings);
        }
        return new Mark(
                key,
                layout.keys().any(),
                layout.priorities() ? headers.priority() : 0,
                headers.tags(),
                text(type),
                headers.id().orElse(""),
                headers.id().isPresent() ? text(record.key()) : "",
                headers.timeToLiveMs().isPresent()
                        || headers.attemptsMax().isPresent()
                        || !headers.retryMs().isEmpty(),
                headers.id().isPresent(),
                batch,
                series);
    }

    /** Returns the part of this mark that every broker of the cluster can read. */
    public Mark storable(Features features) {
        if (series != null && !features.checkHas(Feature.WORKFLOWS)) {
            return withoutSeries().storable(features);
        }
        // Without its batch, a job would let the batch end too early.
        boolean details = batch.isEmpty() ? features.has(Feature.JOB_DETAILS) : features.checkHas(Feature.JOB_BATCHES);
        return !timed || details ? this : new Mark(key, limited, priority, tags, type, id, keyText, hasOptions);
    }

    public Mark withoutSeries() {
        return series == null
                ? this
                : new Mark(
                        key == series.key() ? NO_KEY : key,
                        limited,
                        priority,
                        tags,
                        type,
                        id,
                        keyText,
                        hasOptions,
                        timed,
                        batch,
                        null);
    }

    Mark withPriority(int other) {
        return new Mark(key, limited, other, tags, type, id, keyText, hasOptions, timed, batch, series);
    }

    /** Describes a job that is in no ready index. */
    public static Mark ofJob(Record record) {
        return of(record, new QueueLayout(true, false, true, KeyLimits.NONE));
    }

    /** Shortens a type or a key to the length that is stored. */
    public static String shortened(String text) {
        if (text.length() <= TEXT_MAX) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(TEXT_MAX)) ? TEXT_MAX - 1 : TEXT_MAX);
    }

    /** Whether {@link #shortened} may have returned this text for a longer one. */
    public static boolean mayBeShortened(String text) {
        return text.length() == TEXT_MAX || text.length() == TEXT_MAX - 1;
    }

    private static String text(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return "";
        }
        byte[] start = new byte[Math.min(bytes.remaining(), 4 * TEXT_MAX)];
        bytes.get(bytes.position(), start);
        return shortened(new String(start, StandardCharsets.UTF_8));
    }

    /** FNV-1a. The result is stored, so the function must never change. */
    private static long hash(@Nullable ByteBuffer key, String suffix) {
        if (key == null) {
            return NO_KEY;
        }
        long hash = FNV_BASIS;
        for (int i = key.position(); i < key.limit(); i++) {
            hash = (hash ^ (key.get(i) & 0xff)) * FNV_PRIME;
        }
        for (int i = 0; i < suffix.length(); i++) {
            hash = (hash ^ suffix.charAt(i)) * FNV_PRIME;
        }
        return hash == NO_KEY ? 1 : hash;
    }

    public boolean isJob() {
        return !id.isEmpty();
    }

    /** The key whose records run one at a time and in order, or {@link #NO_KEY}. A series does so even if its key has limits. */
    long orderKey() {
        if (limited) {
            return series == null ? NO_KEY : series.key();
        }
        return key;
    }

    public boolean hasLimitedKey() {
        return key != NO_KEY && limited;
    }

    /** Writes: flags u8, key i64 if there is one, priority u8, tags, type, id, the key's text unless it equals the id, and any batch and series. */
    public Encoder encode(Encoder out) {
        boolean keyIsId = keyText.equals(id);
        out.u8((key != NO_KEY ? KEYED : 0)
                | (limited ? LIMITED : 0)
                | (hasOptions ? OPTIONS : 0)
                | (keyIsId ? KEY_IS_ID : 0)
                | (timed ? TIMED : 0)
                | (batch.isEmpty() ? 0 : IN_BATCH)
                | (series == null ? 0 : DEBOUNCED));
        if (key != NO_KEY) {
            out.i64(key);
        }
        out.u8(priority).text(tags).text(type).text(id);
        if (!keyIsId) {
            out.text(keyText);
        }
        if (!batch.isEmpty()) {
            out.text(batch);
        }
        return series == null ? out : series.encode(out);
    }

    public static Mark decode(Decoder in) {
        int flags = in.u8();
        long key = (flags & KEYED) != 0 ? in.i64() : NO_KEY;
        int priority = in.u8();
        String tags = in.text();
        String type = in.text();
        String id = in.text();
        return new Mark(
                key,
                (flags & LIMITED) != 0,
                priority,
                tags,
                type,
                id,
                (flags & KEY_IS_ID) != 0 ? id : in.text(),
                (flags & OPTIONS) != 0,
                (flags & TIMED) != 0,
                (flags & IN_BATCH) != 0 ? in.text() : "",
                (flags & DEBOUNCED) != 0 ? Series.decode(in) : null);
    }
}
