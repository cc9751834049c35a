package io.gq.partition.state.load;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import java.util.List;

/**
 * The next rows of a partition's tables. The encoding is: endOffset i64, firstRow i64, received i32, last u8, and a list of rows, each
 * with key length i32, key, value length i32, value.
 *
 * @param endOffset the end of the log that the rows describe
 * @param firstRow how many of the source's rows precede these
 * @param received how many of the source's rows these stand for, including those that the leader dropped
 * @param last whether they complete the partition
 */
public record LoadRows(long endOffset, long firstRow, int received, boolean last, List<Row> rows) {

    public LoadRows {
        rows = List.copyOf(rows);
        if (firstRow < 0 || firstRow > Long.MAX_VALUE - Integer.MAX_VALUE) {
            throw new IllegalArgumentException("first_row: " + firstRow + " (expected: a count of rows)");
        }
        if (received < rows.size() || rows.stream().anyMatch(LoadRows::isLocal)) {
            throw new IllegalArgumentException("The rows include one that cannot be loaded.");
        }
    }

    static boolean isLocal(Row row) {
        RowPrefix prefix = RowPrefix.of(row);
        return prefix != null && !prefix.restored();
    }

    public Encoder encode(Encoder out) {
        return out.i64(endOffset).i64(firstRow).i32(received).flag(last).list(rows, LoadRows::encode);
    }

    public static Encoder encode(Row row, Encoder out) {
        return out.i32(row.key().length).raw(row.key()).i32(row.value().length).raw(row.value());
    }

    public static LoadRows decode(Decoder in) {
        return new LoadRows(in.i64(), in.i64(), in.i32(), in.flag(), in.list(LoadRows::row));
    }

    static Row row(Decoder in) {
        byte[] key = in.raw(in.i32());
        if (key.length == 0 || key[0] == (byte) 0xff) {
            throw new IllegalArgumentException("A row has an invalid key.");
        }
        return new Row(key, in.raw(in.i32()));
    }
}
