package io.gq.partition.state.queue;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import java.util.List;

/**
 * A range of records that one worker holds.
 *
 * @param to exclusive
 * @param token identifies the entry that granted it; see {@link QueueCommand#token}
 * @param untilMs log time
 * @param call the number of the worker's request, or 0
 * @param progress the worker's latest report, or empty
 */
public record Lease(
        long from, long to, long token, long untilMs, String worker, long call, Kind kind, String progress) {

    /** Stored by ordinal: add constants only at the end. */
    public enum Kind {
        /** Leased straight from the log: the records have no rows. */
        FRESH,
        TRACKED,
        /** Suspects whose start the worker has yet to confirm. */
        SUSPECT_RESERVED,
        SUSPECT_STARTED
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    public long size() {
        return to - from;
    }

    public boolean holdsSuspects() {
        return kind == Kind.SUSPECT_RESERVED || kind == Kind.SUSPECT_STARTED;
    }

    Lease over(long newFrom, long newTo) {
        return new Lease(newFrom, newTo, token, untilMs, worker, call, kind, progress);
    }

    Lease as(Kind newKind) {
        return new Lease(from, to, token, untilMs, worker, call, newKind, progress);
    }

    Lease extended(long newUntilMs, String report) {
        return new Lease(from, to, token, newUntilMs, worker, call, kind, report.isEmpty() ? progress : report);
    }

    @SuppressWarnings("EnumOrdinal")
    byte[] encode() {
        return new Encoder()
                .i64(to)
                .i64(token)
                .i64(untilMs)
                .text(worker)
                .i64(call)
                .u8(kind.ordinal())
                .text(progress)
                .toArray();
    }

    static Lease decode(Row row) {
        Decoder in = new Decoder(row.value());
        return new Lease(
                Decoder.lastI64(row.key()),
                in.i64(),
                in.i64(),
                in.i64(),
                in.text(),
                in.i64(),
                in.constant(KINDS),
                in.text());
    }
}
