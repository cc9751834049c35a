package io.gq.partition.table;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The bodies of a row table's snapshot frames. For each row, in key order: key length i32, key, value length i32, value. */
final class RowFrames implements Frames {

    private static final int FRAME_BYTES = 1 << 20;

    private final FrozenRows rows;

    RowFrames(FrozenRows rows) {
        this.rows = rows;
    }

    @Override
    public boolean hasNext() {
        if (rows.hasNext()) {
            return true;
        }
        close(); // copying the log, which follows, can take much longer
        return false;
    }

    @Override
    public ByteBuffer next() {
        List<Row> frame = new ArrayList<>();
        int bytes = 0;
        do {
            Row row = rows.next();
            frame.add(row);
            bytes += sizeOf(row);
        } while (bytes < FRAME_BYTES && rows.hasNext());
        return encode(frame, bytes);
    }

    static int sizeOf(Row row) {
        return 2 * Integer.BYTES + row.key().length + row.value().length;
    }

    static ByteBuffer encode(List<Row> frame, int bytes) {
        ByteBuffer body = ByteBuffer.allocate(bytes);
        for (Row row : frame) {
            body.putInt(row.key().length)
                    .put(row.key())
                    .putInt(row.value().length)
                    .put(row.value());
        }
        return body.flip();
    }

    @Override
    public void close() {
        rows.close();
    }

    /** Reads the next row of a frame's body. */
    static Row decode(ByteBuffer body) throws IOException {
        return new Row(field(body), field(body));
    }

    private static byte[] field(ByteBuffer body) throws IOException {
        int length = body.remaining() < Integer.BYTES ? -1 : body.getInt();
        if (length < 0 || length > body.remaining()) {
            throw new IOException("A row of the snapshot is truncated.");
        }
        byte[] field = new byte[length];
        body.get(field);
        return field;
    }
}
