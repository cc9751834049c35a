package io.gq.partition.machine;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.replication.Outcome;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.load.LoadRows;
import io.gq.partition.state.load.LoadState;
import io.gq.partition.state.queue.QueueRestore;

/**
 * Applies one {@link PartitionCommand.Load}. Rows are only stored until the last one arrives; then the tables are rebuilt from them, as
 * after a restart. The caller holds the monitor of the rows.
 */
record TableLoad(PartitionTables tables, long logStart, long endOffset, long entryMs) {

    /** Whether a command may be applied while some rows are missing. The others would read or overwrite loaded rows. */
    static boolean allowedMeanwhile(PartitionCommand.Kind kind) {
        return kind == PartitionCommand.Kind.LOAD
                || kind == PartitionCommand.Kind.ASSIGN
                || kind == PartitionCommand.Kind.TIER
                || kind == PartitionCommand.Kind.APPEND;
    }

    Outcome apply(LoadRows command) {
        LoadState state = tables.loadState();
        if (state.includes(command)) {
            return Outcome.DONE;
        }
        String mismatch = state.mismatch(command, endOffset);
        if (mismatch != null) {
            return Outcome.rejected(ErrorCode.LOAD_MISMATCH, mismatch);
        }
        command.rows().forEach(row -> tables.rows().put(row.key(), row.value()));
        tables.loadState(state.after(command));
        return command.last() ? activate() : Outcome.DONE;
    }

    private Outcome activate() {
        try {
            tables.reload();
            tables.trimmed(logStart, entryMs);
            QueueRestore.releaseLeases(tables.queues(), entryMs, endOffset);
            return Outcome.DONE;
        } catch (BrokerException e) {
            throw e; // this replica's disk failed, which says nothing about the rows
        } catch (RuntimeException e) {
            // Keeping the rows would stop every replica, also after a restart.
            tables.discardLoaded();
            return Outcome.rejected(
                    ErrorCode.INVALID_REQUEST, "The loaded table rows are inconsistent and were discarded.");
        }
    }
}
