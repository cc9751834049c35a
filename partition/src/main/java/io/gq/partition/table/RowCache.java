package io.gq.partition.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The current rows of some key ranges. A page holds every row of its range, so it also knows which keys have no row, and small neighbours
 * merge: the deleted rows before the head of a queue end up as one page, and their tombstones are not read again.
 *
 * <p>The table writes through the cache, so {@link TableMemory} may evict any page at any time. No other lock is taken under this monitor.
 */
final class RowCache {

    /** The result for a key in no cached range. Compared by identity. */
    static final byte[] UNKNOWN = new byte[0];

    static final int PAGE_ROWS = 64;

    private static final int SLOTS = 256;
    private static final byte QUEUE_ROWS = RowPrefix.QUEUE_ROWS.key()[0];

    /** Where the key of a queue's row names its table, after the queue's number. */
    private static final int QUEUE_TABLE_AT = 1 + Integer.BYTES;

    private static final int PAGE_BYTES = 32 << 10;
    private static final int MERGE_ROWS = 8;
    private static final int ROW_OVERHEAD_BYTES = 72;
    private static final int PAGE_OVERHEAD_BYTES = 240;

    private final LongConsumer resized;
    private final TreeMap<byte[], Page> pages = new TreeMap<>(Keys.ORDER);
    private final Set<Page> evictionOrder = new LinkedHashSet<>();
    /** The page last used in each {@link #slot}; it saves most tree lookups. */
    private final @Nullable Page[] recent = new Page[SLOTS];

    private long bytes;
    private volatile boolean complete;

    /** @param resized receives each change of {@link #bytes} */
    RowCache(LongConsumer resized) {
        this.resized = resized;
    }

    synchronized long bytes() {
        return bytes;
    }

    /** Whether every key is cached. */
    boolean isComplete() {
        return complete;
    }

    /** Returns the value, null if the key has no row, or {@link #UNKNOWN}. */
    synchronized byte @Nullable [] get(byte[] key) {
        Page page = pageOf(key);
        if (page == null) {
            return UNKNOWN;
        }
        page.referenced = true;
        int index = page.search(key);
        return index < 0 ? null : page.rows.get(index).value();
    }

    /** Adds rows of the page at {@code from} until there are {@code max}. Returns the page's end, or null if there is no such page. */
    synchronized byte @Nullable [] scan(byte[] from, byte[] to, int max, List<Row> found) {
        Page page = pageOf(from);
        if (page == null) {
            return null;
        }
        page.referenced = true;
        for (int i = page.ceiling(from);
                i < page.rows.size()
                        && found.size() < max
                        && Keys.below(page.rows.get(i).key(), to);
                i++) {
            found.add(page.rows.get(i));
        }
        return page.to;
    }

    /** Returns how far to read from an uncached key. Pages of a single key are passed: stopping at each would cost a seek. */
    synchronized byte[] gapEnd(byte[] from, byte[] to) {
        int passed = 0;
        for (Page page : pages.subMap(from, to).values()) {
            if (++passed > PAGE_ROWS || !Arrays.equals(page.to, Keys.next(page.from))) {
                return page.from;
            }
        }
        return to;
    }

    /** Caches a chunk that starts at an uncached key and does not pass {@link #gapEnd}. */
    synchronized void add(byte[] from, Chunk chunk) {
        List.copyOf(pages.subMap(from, chunk.end()).values()).forEach(this::unlink);
        Page page = new Page(from, chunk.end(), chunk.rows());
        link(page);
        if (page.rows.size() <= MERGE_ROWS) {
            mergeWithNeighbours(page);
        }
        complete = pages.size() <= PAGE_ROWS && hasNoGap();
    }

    private boolean hasNoGap() {
        byte[] next = Keys.START;
        for (Page page : pages.values()) {
            if (!Arrays.equals(page.from, next)) {
                return false;
            }
            next = page.to;
        }
        return Arrays.equals(next, Keys.END);
    }

    /** Updates the row if its range is cached. Returns what {@link #get} returned before. */
    synchronized byte @Nullable [] put(byte[] key, byte[] value) {
        Page page = pageOf(key);
        if (page == null) {
            return UNKNOWN;
        }
        Row row = new Row(key, value);
        int index = page.search(key);
        if (index >= 0) {
            Row old = page.rows.set(index, row);
            resize(page, size(row) - size(old));
            return old.value();
        }
        page.rows.add(-index - 1, row);
        resize(page, size(row));
        if (page.rows.size() > 2 * PAGE_ROWS || (page.bytes > 2 * PAGE_BYTES && page.rows.size() > 1)) {
            split(page);
        }
        return null;
    }

    /** Returns what {@link #get} returned before. */
    synchronized byte @Nullable [] delete(byte[] key) {
        Page page = pageOf(key);
        if (page == null) {
            return UNKNOWN;
        }
        int index = page.search(key);
        if (index < 0) {
            return null;
        }
        Row old = page.rows.remove(index);
        resize(page, -size(old));
        if (page.rows.isEmpty() || page.rows.size() == MERGE_ROWS) {
            page.rows.trimToSize();
            mergeWithNeighbours(page);
        }
        return old.value();
    }

    /** Drops the pages that overlap the range. */
    synchronized void invalidate(byte[] from, byte[] to) {
        complete = false;
        Page first = pageOf(from);
        List.copyOf(pages.subMap(first == null ? from : first.from, to).values())
                .forEach(this::unlink);
    }

    /** Frees at least the given size, or everything. A page that was read since the last pass gets a second chance. */
    synchronized void evict(long bytesToFree) {
        long target = Math.max(0, bytes - bytesToFree);
        while (bytes > target) {
            Page oldest = evictionOrder.iterator().next();
            if (oldest.referenced) {
                oldest.referenced = false;
                evictionOrder.remove(oldest);
                evictionOrder.add(oldest);
            } else {
                complete = false;
                unlink(oldest);
            }
        }
    }

    private @Nullable Page pageOf(byte[] key) {
        int slot = slot(key);
        Page page = recent[slot];
        if (page != null && !Keys.below(key, page.from) && Keys.below(key, page.to)) {
            return page;
        }
        Map.Entry<byte[], Page> floor = pages.floorEntry(key);
        if (floor == null || !Keys.below(key, floor.getValue().to)) {
            return null;
        }
        Page found = floor.getValue();
        forget(found);
        found.slot = slot;
        recent[slot] = found;
        return found;
    }

    @SuppressWarnings("ReferenceEquality")
    private void forget(Page page) {
        if (recent[page.slot] == page) {
            recent[page.slot] = null;
        }
    }

    /** One for each first key byte, which is a letter. A delivery alternates between a queue's tables, so these share the upper half. */
    private static int slot(byte[] key) {
        if (key.length > QUEUE_TABLE_AT + 1 && key[0] == QUEUE_ROWS) {
            return SLOTS / 2 + Math.floorMod(key[QUEUE_TABLE_AT] + 31 * key[QUEUE_TABLE_AT + 1], SLOTS / 2);
        }
        return key.length == 0 ? 0 : Byte.toUnsignedInt(key[0]);
    }

    private void split(Page page) {
        int half = page.rows.size() / 2;
        byte[] middle = page.rows.get(half).key();
        unlink(page);
        link(new Page(page.from, middle, page.rows.subList(0, half)));
        link(new Page(middle, page.to, page.rows.subList(half, page.rows.size())));
    }

    private void mergeWithNeighbours(Page page) {
        Map.Entry<byte[], Page> before = pages.lowerEntry(page.from);
        Page merged = before != null && before.getValue().fitsBefore(page) ? merge(before.getValue(), page) : page;
        Page after = pages.get(merged.to);
        if (after != null && merged.fitsBefore(after)) {
            merge(merged, after);
        }
    }

    private Page merge(Page first, Page second) {
        List<Row> rows = new ArrayList<>(first.rows);
        rows.addAll(second.rows);
        Page merged = new Page(first.from, second.to, rows);
        unlink(first);
        unlink(second);
        link(merged);
        return merged;
    }

    private void link(Page page) {
        pages.put(page.from, page);
        evictionOrder.add(page);
        account(page.bytes);
    }

    private void unlink(Page page) {
        pages.remove(page.from);
        evictionOrder.remove(page);
        forget(page);
        account(-page.bytes);
    }

    private void resize(Page page, long difference) {
        page.bytes += difference;
        account(difference);
    }

    private void account(long difference) {
        bytes += difference;
        resized.accept(difference);
    }

    private static long size(Row row) {
        return (long) ROW_OVERHEAD_BYTES + row.key().length + row.value().length;
    }

    private static final class Page {
        final byte[] from;
        final byte[] to;
        final ArrayList<Row> rows;
        long bytes;
        boolean referenced;
        int slot;

        Page(byte[] from, byte[] to, List<Row> rows) {
            this.from = from;
            this.to = to;
            this.rows = new ArrayList<>(rows);
            bytes = (long) PAGE_OVERHEAD_BYTES + from.length + to.length;
            for (Row row : rows) {
                bytes += size(row);
            }
        }

        boolean fitsBefore(Page next) {
            boolean small = rows.size() + next.rows.size() <= PAGE_ROWS && bytes + next.bytes <= PAGE_BYTES;
            return (small || rows.isEmpty() || next.rows.isEmpty()) && Arrays.equals(to, next.from);
        }

        int ceiling(byte[] key) {
            int index = search(key);
            return index < 0 ? -index - 1 : index;
        }

        /** As {@link Arrays#binarySearch(long[], long)}. */
        int search(byte[] key) {
            int low = 0;
            int high = rows.size();
            // Queues are read at the head and written at the tail, so both ends are tried first.
            while (low < high) {
                int middle = low == 0 ? 0 : high == rows.size() ? high - 1 : (low + high) >>> 1;
                int order = Arrays.compareUnsigned(rows.get(middle).key(), key);
                if (order == 0) {
                    return middle;
                }
                if (order < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return -low - 1;
        }
    }
}
