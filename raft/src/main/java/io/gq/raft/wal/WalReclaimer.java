package io.gq.raft.wal;

import io.gq.core.GroupId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the files of a write-ahead log, oldest first, once no group depends on them. Thread-safe; its monitor is held meanwhile. */
final class WalReclaimer {
    /** The syncs for deleting a file would compete with a failover, so they pause for this long after a vote, a limited number of times. */
    static final Duration ELECTION_PAUSE = Duration.ofSeconds(1);

    static final int ELECTION_PAUSES_MAX = 10;

    private static final Logger LOG = LoggerFactory.getLogger(WalReclaimer.class);

    private final WriteAheadLog wal;
    private final WriteAheadLog.Setup setup;
    private final WalEvidence evidence;
    private final List<WalPart> parts;
    private final List<WalPart> earlier;
    private final Set<GroupId> unrestored;

    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** Whether a group has opened with the records of an earlier process since the last look at their files. */
    private final AtomicBoolean resuming = new AtomicBoolean();

    /** Replays that wait for the monitor. */
    private final AtomicInteger readers = new AtomicInteger();

    /** How often the deletion of the oldest file has paused since the last death of a broker. */
    private final AtomicInteger pauses = new AtomicInteger();

    private volatile long votedAtNanos;
    private volatile boolean closed;
    private boolean evidenceOfDamage;

    WalReclaimer(
            WriteAheadLog wal,
            WriteAheadLog.Setup setup,
            WalEvidence evidence,
            List<WalPart> parts,
            WalRecovery recovery) {
        this.wal = wal;
        this.setup = setup;
        this.evidence = evidence;
        this.parts = parts;
        this.earlier = recovery.parts();
        this.unrestored = recovery.unrestored();
        this.evidenceOfDamage = recovery.corrupt();
        this.votedAtNanos = setup.nanoClock().getAsLong() - ELECTION_PAUSE.toNanos();
    }

    void voted(long nanos) {
        votedAtNanos = nanos;
    }

    /** A failover begins. It gets its pauses even if transfers or new groups have used them up. */
    void expectVotes() {
        pauses.set(0);
        voted(setup.nanoClock().getAsLong());
    }

    void resumed() {
        resuming.set(true);
    }

    boolean hasEarlierFiles() {
        return earlier.stream().anyMatch(parts::contains);
    }

    /** Whether another file may be started. The small ones of earlier processes count together. */
    boolean hasRoom() {
        List<WalPart> kept = earlier.stream().filter(parts::contains).toList();
        return parts.size() - kept.size() + WalRecovery.fullFiles(kept, setup.fileBytes()) < WriteAheadLog.FILES_MAX;
    }

    /** Deletes the files of an earlier process once no group has opened with their records for a whole period. */
    void runOnceResumed() {
        if (wal.isStopping() || !hasEarlierFiles()) {
            return;
        }
        setup.scheduler().after(WalExpiry.FILE_AGE_MAX, () -> {
            if (!resuming.getAndSet(false)) {
                runSoon();
            }
            runOnceResumed();
        });
    }

    void runSoon() {
        if (scheduled.compareAndSet(false, true)) {
            try {
                setup.background().execute(() -> {
                    scheduled.set(false);
                    run();
                });
            } catch (RejectedExecutionException e) {
                scheduled.set(false); // the process is stopping
            }
        }
    }

    /** Deletes the files that are no longer written, up to the first one that a group still depends on. */
    synchronized void run() {
        if (evidenceOfDamage && !closed) {
            forgetMissingFiles();
        }
        for (WalPart part : parts) {
            if (closed || wal.isActive(part) || !delete(part)) {
                return;
            }
        }
    }

    /** Ends a deletion in progress without waiting for it, and starts no other. */
    void stop() {
        closed = true;
    }

    /** As {@link #stop}, but returns only once nothing writes. */
    void close() {
        stop();
        run();
    }

    private void forgetMissingFiles() {
        try {
            wal.betweenBlocks(() -> evidence.forgetAllBut(files(0)));
            evidenceOfDamage = false;
        } catch (IOException e) {
            LOG.warn("cannot reset the record of the write-ahead log's files cause={}", e.toString());
        }
    }

    private List<WalFile> files(int skipped) {
        return parts.stream().skip(skipped).map(part -> part.file).toList();
    }

    private boolean delete(WalPart part) {
        try {
            if (unrestored.stream().anyMatch(part.members::containsKey)) {
                return false;
            }
            List<WalPart> sealed =
                    parts.stream().filter(other -> !wal.isActive(other)).toList();
            boolean full = part.file.endPosition() >= setup.fileBytes();
            long startNanos = setup.nanoClock().getAsLong();
            if (!new WalRetirement(wal, setup, part, sealed)
                    .run(() -> closed || (!full && yieldsToElections()), () -> full || isUrgent(startNanos))) {
                pauses.incrementAndGet();
                if (!wal.isStopping()) {
                    setup.scheduler().after(ELECTION_PAUSE, this::runSoon);
                }
                return false;
            }
            setup.ends().setWalFile(part.file.id(), 0);
            setup.ends().sync();
            wal.betweenBlocks(() -> evidence.unmarkExcept(files(1)));
            part.file.delete();
            parts.remove(0);
            pauses.set(0);
            return true;
        } catch (LoggedGroup.ClaimedException e) {
            LOG.debug("keeping a file of the write-ahead log file={} cause={}", part.file.path(), e.getMessage());
            return false;
        } catch (IOException e) {
            LOG.warn("keeping a file of the write-ahead log file={} cause={}", part.file.path(), e.toString());
            return false;
        }
    }

    /** Whether the deletion that began at that time has taken a whole period, or keeps something waiting. */
    private boolean isUrgent(long startNanos) {
        return setup.nanoClock().getAsLong() - startNanos >= WalExpiry.FILE_AGE_MAX.toNanos()
                || parts.size() > 2
                || readers.get() > 0
                || wal.isStopping();
    }

    private boolean yieldsToElections() {
        return setup.nanoClock().getAsLong() - votedAtNanos < ELECTION_PAUSE.toNanos()
                && pauses.get() < ELECTION_PAUSES_MAX
                && !wal.isStopping()
                && hasRoom();
    }

    /** Returns a group's records in all files, none of which is deleted meanwhile. */
    WalReplay read(GroupId group) throws IOException {
        readers.incrementAndGet();
        try {
            return readAllFiles(group);
        } finally {
            readers.decrementAndGet();
        }
    }

    private synchronized WalReplay readAllFiles(GroupId group) throws IOException {
        WalReplay replay = new WalReplay(setup, group);
        for (WalPart part : parts) {
            if (wal.isActive(part)) { // only for the file that can change, because it delays all groups
                wal.betweenBlocks(() -> read(part.file, group, replay));
            } else {
                read(part.file, group, replay);
            }
        }
        return replay;
    }

    private static void read(WalFile file, GroupId group, WalReplay replay) throws IOException {
        WalFile.Content content = file.read();
        if (content.damage().isPresent()) {
            throw new IOException(content.damage().get() + "; restart the broker to rebuild its replicas");
        }
        content.records().stream()
                .filter(record -> record.group().equals(group))
                .forEach(replay::add);
    }
}
