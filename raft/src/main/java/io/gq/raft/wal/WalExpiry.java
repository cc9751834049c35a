package io.gq.raft.wal;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;

/** Decides when a file of the write-ahead log that is not full has become too old. Used only between blocks. */
final class WalExpiry {
    /** Bounds how long the groups' own files lag behind on a quiet broker, and how long a copy of a record outlives its deletion. */
    static final Duration FILE_AGE_MAX = Duration.ofSeconds(30);

    /** Deleting a file takes several syncs for each group in it, so a file may stay another period for each this many groups. */
    static final int GROUPS_PER_AGE = 3_000;

    /** A file with nothing but copies is replaced only so that it does not lie unread for months. */
    static final int IDLE_AGES = 120;

    /** The groups of a topic are deleted one by one; waiting lets them share one change of file. */
    static final Duration ERASE_DELAY = Duration.ofSeconds(2);

    private final WriteAheadLog.Setup setup;
    private final WalReclaimer reclaimer;
    private final List<WalPart> parts;
    private final LongConsumer onTimer;

    private Scheduler.Cancellable timer = () -> {};
    private long sequence;
    private boolean soon;
    private boolean hasOnlyCopies;
    private int extensions;

    /** @param onTimer receives the file's sequence number in the background, and must call {@link #isDue} if it is still being written */
    WalExpiry(WriteAheadLog.Setup setup, WalReclaimer reclaimer, List<WalPart> parts, LongConsumer onTimer) {
        this.setup = setup;
        this.reclaimer = reclaimer;
        this.parts = parts;
        this.onTimer = onTimer;
    }

    void start(WalFile file) {
        sequence = file.sequence();
        soon = false;
        hasOnlyCopies = true;
        extensions = 0;
        checkAfter(FILE_AGE_MAX);
    }

    void logged(boolean copy) {
        hasOnlyCopies &= copy;
    }

    /** The file holds records that must be erased. */
    void hasten() {
        if (!soon) {
            soon = true;
            checkAfter(ERASE_DELAY);
        }
    }

    /** A file waits for the older ones. At {@link WriteAheadLog#FILES_MAX}, every group would pay for syncs of its own. */
    boolean isDue(WalPart part) {
        int ages = hasOnlyCopies ? IDLE_AGES : part.members.size() / GROUPS_PER_AGE;
        if (soon ? reclaimer.hasRoom() : parts.size() == 1 && extensions >= ages) {
            return true;
        }
        extensions++;
        checkAfter(FILE_AGE_MAX);
        if (soon || !reclaimer.hasEarlierFiles()) {
            reclaimer.runSoon();
        }
        return false;
    }

    void cancel() {
        timer.cancel();
    }

    private void checkAfter(Duration delay) {
        long file = sequence;
        timer.cancel();
        timer = setup.scheduler().after(delay, () -> setup.background().execute(() -> onTimer.accept(file)));
    }
}
