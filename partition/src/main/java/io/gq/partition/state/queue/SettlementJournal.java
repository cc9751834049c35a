package io.gq.partition.state.queue;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * A queue's recent settlements, by which its leader recognises one that is sent again. It keeps each for two minutes of log time, unless more
 * than 10,000 other ranges are settled sooner.
 *
 * <p>An entry rewrites only the small tail row, which also lists the pages. A full tail is appended to the newest page. The journal thus has
 * too few rows to keep a plain queue's table from being cached completely, and writing it never reads an older page.
 */
record SettlementJournal(Rows rows, QueueKeys keys) {

    private static final long KEPT_MS = 120_000;
    private static final long PAGE_MS = KEPT_MS / 2;
    private static final int TAIL_BYTES = 512;
    private static final int PAGE_BYTES = 32 << 10;
    private static final int PAGES_MAX = 12;

    /** In place of a page's start time. */
    private static final long TAIL = Long.MAX_VALUE;

    private static final byte[] NO_PAGES = new Encoder().i32(0).toArray();

    void add(List<Settled> settled, long nowMs) {
        byte[] stored = rows.get(key(TAIL));
        Encoder tail = new Encoder(stored == null ? NO_PAGES : stored);
        settled.forEach(range -> range.encode(tail));
        rows.put(key(TAIL), tail.size() < TAIL_BYTES ? tail.toArray() : moveToPage(tail.toArray(), nowMs));
    }

    /** Returns the emptied tail. */
    private byte[] moveToPage(byte[] tail, long nowMs) {
        List<Long> pages = new Decoder(tail).list(Decoder::i64);
        byte[] ranges = Arrays.copyOfRange(tail, Integer.BYTES + pages.size() * Long.BYTES, tail.length);
        long newestMs = pages.isEmpty() ? -1 : pages.get(pages.size() - 1);
        byte[] newest = pages.isEmpty() || nowMs - newestMs >= PAGE_MS ? null : rows.get(key(newestMs));
        if (newest != null && newest.length < PAGE_BYTES) {
            rows.put(key(newestMs), QueueKeys.join(newest, ranges));
        } else {
            long startMs = Math.max(nowMs, newestMs + 1);
            pages.add(startMs);
            rows.put(key(startMs), ranges);
        }
        while (pages.size() > PAGES_MAX || nowMs - pages.get(0) >= PAGE_MS + KEPT_MS) {
            rows.delete(key(pages.remove(0)));
        }
        return new Encoder().list(pages, (startMs, out) -> out.i64(startMs)).toArray();
    }

    List<Settled> find(Predicate<Settled> filter) {
        return rows.scan(keys.settled, PAGES_MAX + 1).stream()
                .flatMap(row -> decode(row).stream())
                .filter(filter)
                .toList();
    }

    static List<Settled> decode(Row row) {
        Decoder in = new Decoder(row.value());
        if (Decoder.lastI64(row.key()) == TAIL) {
            var unused = in.list(Decoder::i64);
        }
        List<Settled> settled = new ArrayList<>();
        while (in.hasRemaining()) {
            settled.add(Settled.decode(in));
        }
        return settled;
    }

    private byte[] key(long startMs) {
        return QueueKeys.of(keys.settled, startMs);
    }
}
