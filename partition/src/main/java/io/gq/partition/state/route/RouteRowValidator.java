package io.gq.partition.state.route;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.RowValidation;

/** Checks loaded rows against the layout of {@link RouteTable}. */
public record RouteRowValidator(RowValidation validation) {

    private static final int PREFIX_BYTES = 2 + 2 * Long.BYTES;

    public void check(Row row) {
        Decoder key = new Decoder(row.key(), 1);
        switch (key.u8()) {
            case RouteTable.CURSOR_ROW -> {
                validation.requireSizes(row, PREFIX_BYTES, 2 * Long.BYTES);
                validation.requireOffsets(0, new Decoder(row.value()).i64());
                byte[] versions = RowPrefix.ROUTES
                        .encoder(RouteTable.VERSION_ROW)
                        .uuid(key.uuid())
                        .toArray();
                validation.requireOfTable(rows -> rows.first(versions) != null, "a version of the route");
            }
            case RouteTable.VERSION_ROW -> {
                validation.require(row.key().length == PREFIX_BYTES + Long.BYTES, "a route and an offset");
                validation.requireOffsets(0, Decoder.lastI64(row.key()));
                RouteVersion.decode(new Decoder(row.value()));
            }
            case RouteTable.MARK_ROW -> validation.requireSizes(row, PREFIX_BYTES + Integer.BYTES, Long.BYTES);
            default -> {}
        }
    }
}
