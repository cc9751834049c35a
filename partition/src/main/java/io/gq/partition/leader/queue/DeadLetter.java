package io.gq.partition.leader.queue;

import io.gq.core.queue.Attempt;
import java.util.List;

/** A dead record that has yet to be copied to the dead-letter topic. */
public record DeadLetter(long offset, int attempts, List<Attempt> history) {

    /** Why it died. */
    public String cause() {
        return history.isEmpty() ? "" : history.get(history.size() - 1).text();
    }

    public boolean outlivedTimeToLive() {
        return cause().equals(TtlScanner.EXPIRED);
    }
}
