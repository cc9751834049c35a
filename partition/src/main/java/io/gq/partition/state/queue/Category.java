package io.gq.partition.state.queue;

import io.gq.core.record.BrokerHeaders;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * What decides which workers may receive a record. The ready index is grouped by category, so a worker never reads past records that it cannot
 * take. A record's <i>slot</i> in that index is: suspect u8, tags, type, inverted priority u8, offset i64.
 */
public record Category(boolean suspect, String tags, String type) {

    /** The bytes of a slot that follow its category. */
    static final int RANK_BYTES = 1 + Long.BYTES;

    /** The slot length of a record without tags and type. */
    private static final int PLAIN_SLOT_BYTES = 1 + 2 * Short.BYTES + RANK_BYTES;

    /** The next record of a category. The smallest is delivered first. */
    public record Head(Category category, int priority, long offset) implements Comparable<Head> {

        @Override
        public int compareTo(Head other) {
            return priority != other.priority
                    ? Integer.compare(other.priority, priority)
                    : Long.compare(offset, other.offset);
        }
    }

    public static Category of(Delivery delivery) {
        return new Category(
                delivery.isSuspect(), delivery.mark().tags(), delivery.mark().type());
    }

    Encoder encode(Encoder out) {
        return out.flag(suspect).text(tags).text(type);
    }

    static Category decode(Decoder in) {
        return new Category(in.flag(), in.text(), in.text());
    }

    static byte[] slot(long offset, Delivery delivery) {
        return of(delivery)
                .encode(new Encoder())
                .u8(BrokerHeaders.PRIORITY_MAX - delivery.mark().priority())
                .i64(offset)
                .toArray();
    }

    /** @param key ends with a slot */
    static int priority(byte[] key) {
        return BrokerHeaders.PRIORITY_MAX - key[key.length - RANK_BYTES];
    }

    /** Returns the prefix that a key, which ends with a slot, shares with the others of its category. */
    static byte[] prefix(byte[] key) {
        return Arrays.copyOf(key, key.length - RANK_BYTES);
    }

    static boolean isSelective(byte[] slot) {
        return slot[0] != 0 || slot.length > PLAIN_SLOT_BYTES;
    }

    /** Visits the first key of up to {@code max} categories in an index, with one seek per category. */
    static void forEachHead(Rows rows, byte[] index, int max, Consumer<byte[]> visitor) {
        byte[] end = Rows.after(index);
        Row row = rows.first(index, end);
        for (int visited = 0; row != null && visited < max; visited++) {
            visitor.accept(row.key());
            row = rows.first(Rows.after(prefix(row.key())), end);
        }
    }
}
