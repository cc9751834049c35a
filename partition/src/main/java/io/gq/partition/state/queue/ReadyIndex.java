package io.gq.partition.state.queue;

import io.gq.core.record.BrokerHeaders;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The records that can be leased now, by {@link Category}, priority and offset. */
record ReadyIndex(Rows rows, QueueKeys keys, QueueHead head) {

    void add(byte[] slot) {
        rows.insert(QueueKeys.join(keys.ready, slot), QueueKeys.PRESENT);
        count(slot, 1);
    }

    void remove(byte[] slot) {
        rows.delete(QueueKeys.join(keys.ready, slot));
        count(slot, -1);
    }

    boolean contains(byte[] slot) {
        return rows.get(QueueKeys.join(keys.ready, slot)) != null;
    }

    private void count(byte[] slot, int change) {
        head.readyByPriority[Category.priority(slot)] += change;
        head.selective += Category.isSelective(slot) ? change : 0;
    }

    /** As {@link QueueView#forEachCategory}. */
    @Nullable
    Category forEachHead(CategoryFilter filter, @Nullable Category from, int max, Consumer<Category.Head> visitor) {
        if (head.topPriority() < 0) {
            return null;
        }
        byte[] start =
                from == null ? keys.ready : from.encode(new Encoder(keys.ready)).toArray();
        int visited = 0;
        for (byte[][] range : new byte[][][] {{start, Rows.after(keys.ready)}, {keys.ready, start}}) {
            byte[] at = range[0];
            while (Arrays.compareUnsigned(at, range[1]) < 0) {
                Row row = rows.first(at, range[1]);
                if (row == null) {
                    break;
                }
                Category category = Category.decode(new Decoder(row.key(), keys.ready.length));
                at = Rows.after(Category.prefix(row.key()));
                if (!filter.accepts(category)) {
                    byte[] skipped = filter.skip(keys.ready, category);
                    at = Arrays.compareUnsigned(skipped, at) > 0 ? skipped : at;
                } else if (visited++ < max) {
                    visitor.accept(headAt(category, row.key()));
                } else {
                    return category;
                }
            }
        }
        return null;
    }

    Category.@Nullable Head first(Category category) {
        Row row = head.topPriority() < 0
                ? null
                : rows.first(category.encode(new Encoder(keys.ready)).toArray());
        return row == null ? null : headAt(category, row.key());
    }

    /** Returns the first record of a category with exactly this priority. */
    Category.@Nullable Head first(Category category, int priority) {
        Row row = head.readyByPriority[priority] == 0
                ? null
                : rows.first(category.encode(new Encoder(keys.ready))
                        .u8(BrokerHeaders.PRIORITY_MAX - priority)
                        .toArray());
        return row == null ? null : headAt(category, row.key());
    }

    int size(Category category, int max) {
        return rows.scan(category.encode(new Encoder(keys.ready)).toArray(), max)
                .size();
    }

    private static Category.Head headAt(Category category, byte[] key) {
        return new Category.Head(category, Category.priority(key), Decoder.lastI64(key));
    }
}
