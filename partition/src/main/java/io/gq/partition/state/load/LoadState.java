package io.gq.partition.state.load;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.Rows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far the tables of a partition are loaded. It is stored in the row {@code O} as: phase u8, rows i64.
 *
 * <pre>
 *   RECORDS --rows--> TABLES --last rows--> COMPLETE
 *      '--------------last rows---------------^
 * </pre>
 *
 * @param rows how many of the source's rows were received
 */
public record LoadState(Phase phase, long rows) {

    /** The state of a partition without the row, which includes every partition that was never loaded. */
    public static final LoadState INITIAL = new LoadState(Phase.RECORDS, 0);

    private static final byte[] KEY = RowPrefix.LOAD.key();
    private static final List<Phase> PHASES = List.of(Phase.values());

    /** Stored by ordinal. */
    public enum Phase {
        RECORDS,
        /** Some rows are missing, so the tables must be neither interpreted nor changed. */
        TABLES,
        COMPLETE
    }

    public static LoadState read(Rows table) {
        byte[] row = table.get(KEY);
        if (row == null) {
            return INITIAL;
        }
        Decoder in = new Decoder(row);
        return new LoadState(in.constant(PHASES), in.i64());
    }

    public void write(Rows table) {
        table.put(KEY, new Encoder().u8(PHASES.indexOf(phase)).i64(rows).toArray());
    }

    public boolean complete() {
        return phase == Phase.COMPLETE;
    }

    public boolean partial() {
        return phase == Phase.TABLES;
    }

    /** Whether the command would change nothing, as when it is retried. */
    public boolean includes(LoadRows command) {
        return complete() || (!command.last() && command.firstRow() + command.received() <= rows);
    }

    /** Returns why the command does not follow this state, or null if it does. */
    public @Nullable String mismatch(LoadRows command, long endOffset) {
        if (command.endOffset() != endOffset) {
            return "end_offset: " + command.endOffset() + " (expected: " + endOffset + ", the end of the log)";
        }
        // Overlapping rows are stored again, which changes nothing.
        return command.firstRow() <= rows && command.firstRow() + command.received() >= rows
                ? null
                : "The partition has received " + rows + " table rows, and this request does not continue them.";
    }

    public LoadState after(LoadRows command) {
        return new LoadState(command.last() ? Phase.COMPLETE : Phase.TABLES, command.firstRow() + command.received());
    }
}
