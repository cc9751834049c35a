package io.gq.raft.log;

import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;

/** The terms and kinds of consecutive entries, stored only where they change. One thread at a time adds; any thread may read. */
final class EntryRuns {
    record Run(long startIndex, long term, LogEntryBodyCase kind) {}

    private volatile Run[] runs = new Run[2];
    private volatile int count;

    void add(LogEntryProto entry) {
        int slot = count;
        Run[] held = runs;
        if (slot > 0
                && held[slot - 1].term() == entry.getTerm()
                && held[slot - 1].kind() == entry.getLogEntryBodyCase()) {
            return;
        }
        if (slot == held.length) {
            held = Arrays.copyOf(held, 2 * slot);
            runs = held;
        }
        held[slot] = new Run(entry.getIndex(), entry.getTerm(), entry.getLogEntryBodyCase());
        count = slot + 1;
    }

    /** @param index of an entry that was added */
    Run of(long index) {
        int high = count - 1;
        Run[] held = runs;
        int low = 0;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (held[middle].startIndex() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return held[low];
    }
}
