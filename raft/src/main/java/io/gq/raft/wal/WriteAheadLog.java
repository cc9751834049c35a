package io.gq.raft.wal;

import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.GroupId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.time.Scheduler;
import io.gq.raft.disk.SyncedEnds;
import io.gq.raft.wal.WalQueue.Pending;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the entries and votes of all groups of a Raft server durable with one write and one sync. The groups keep their own files, which
 * they sync only occasionally; this log is read only to repeat what those files may have lost.
 *
 * <ul>
 *   <li>A full file is deleted, oldest first, once every group with records in it has synced its own files or copied them.
 *   <li>A group must {@link #release} its records before it changes its files in any way but appending.
 *   <li>The log is optional. If it is disabled or fails, groups sync their own files, so a failure here fences none of them.
 * </ul>
 *
 * <p>Thread-safe. Lock order: a group's files, then {@code writing}, then {@code queue}. The {@link WalReclaimer} comes before all of them.
 */
public final class WriteAheadLog implements AutoCloseable {
    /**
     * @param directory holds only this log
     * @param groupDirectory where a group keeps its log and vote
     * @param payloadDirectory where a group keeps its payloads
     * @param ends records the length of each file, and the end of each group's own log
     * @param features decide which records are written, so that every version that can open the data directory can replay them
     * @param fileBytes the size at which a new file is started
     * @param fastWriter runs the writes and syncs that groups wait for, while the disk is fast
     * @param backlogWriter runs those of records that were queued during a sync, while the disk is fast
     * @param slowWriter runs all of them otherwise
     * @param background syncs groups and deletes files
     */
    public record Setup(
            StorageFiles files,
            Path directory,
            Function<GroupId, Path> groupDirectory,
            Function<GroupId, Path> payloadDirectory,
            GroupCreations creations,
            SyncedEnds ends,
            Features features,
            long fileBytes,
            LongSupplier nanoClock,
            Scheduler scheduler,
            Executor fastWriter,
            Executor backlogWriter,
            Executor slowWriter,
            Executor background) {}

    /** The files of one group. */
    interface Member {
        Member SYNCED = () -> {};

        /** Makes everything that the group has logged durable in its own files. */
        void sync() throws IOException;

        /** An alternative to {@link #sync}. Returns whether the group has offered all its records, and the carrier has taken them. */
        default boolean carry(Carrier carrier) {
            return false;
        }
    }

    /** Copies records to the next file. */
    interface Carrier {
        /** Does not wait for the disk. */
        boolean offer(List<WalRecord> records, Member member);
    }

    private static final Logger LOG = LoggerFactory.getLogger(WriteAheadLog.class);

    /** Bounds the disk space, and the replay after a crash, if groups are slow to sync their files. */
    static final int FILES_MAX = 3;

    /** The filler reveals the loss of small blocks. For one that enlarged the file, the recorded length has to become durable. */
    static final Duration LENGTH_SYNC_DELAY = Duration.ofSeconds(1);

    /** Each takes eight syncs, so thousands would outlast the time that a broker has to stop. */
    static final int NEW_GROUPS_WRITTEN_AT_STOP_MAX = 500;

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Setup setup;
    private final WalEvidence evidence;
    private final List<WalPart> parts;
    private final WalRecovery recovery;

    private final WalReclaimer reclaimer;

    private final WalQueue queue = new WalQueue();
    private final CreationBursts bursts;

    private final Object writing = new Object();
    private final SyncSpeed speed = new SyncSpeed();
    private final BlockBuffer blocks = new BlockBuffer();
    private volatile @Nullable WalPart active;
    private final WalExpiry expiry;
    private long lastSequence;
    private long retryAtNanos;
    private boolean closed;
    private volatile boolean stopping;
    private volatile boolean keepsEmptyGroups;
    private volatile boolean keepsAllGroups;
    private final Set<GroupId> kept = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean lengthSyncScheduled = new AtomicBoolean();

    private WriteAheadLog(Setup setup) throws IOException {
        this.setup = setup;
        this.evidence = new WalEvidence(setup.files(), setup.directory(), setup.ends());
        this.bursts = new CreationBursts(setup.nanoClock(), setup.scheduler(), this::startWriting);
        this.retryAtNanos = setup.nanoClock().getAsLong();
        this.recovery = WalRecovery.run(setup, evidence);
        this.parts = new CopyOnWriteArrayList<>(recovery.parts());
        this.reclaimer = new WalReclaimer(this, setup, evidence, parts, recovery);
        this.expiry = new WalExpiry(setup, reclaimer, parts, this::expire);
        this.lastSequence =
                parts.isEmpty() ? 0 : parts.get(parts.size() - 1).file.sequence();
    }

    /**
     * Reads what an earlier process left. A group's files are complete only after {@link #restore}, unless it opens through {@link #claim}.
     * The caller must act on {@link #isCorrupt} before it calls {@link #start}, which deletes the evidence.
     */
    public static WriteAheadLog open(Setup setup) throws IOException {
        return new WriteAheadLog(setup);
    }

    /** Deletes the files of the earlier process, or keeps them for the groups that can open without a replay. */
    public void start() {
        reclaimer.runOnceResumed();
        if (recovery.waiting().isEmpty()) {
            reclaim();
            return;
        }
        try {
            setup.ends().sync();
            release(recovery.replayed());
        } catch (IOException e) {
            LOG.warn("cannot keep the write-ahead log of the last run cause={}", e.toString());
            reclaim();
        }
    }

    /** Returns the records that a closed group can open with, instead of calling {@link #restore}. The caller must close the result. */
    public Optional<LoggedGroup> claim(GroupId group) {
        Optional<LoggedGroup> claimed =
                Optional.ofNullable(recovery.waiting().get(group)).filter(LoggedGroup::claim);
        claimed.ifPresent(unused -> reclaimer.resumed());
        return claimed;
    }

    /** The number of records that await a replay, and the groups whose creation is among them. */
    public record Backlog(int records, Set<GroupId> created) {}

    /** Changes nothing. */
    public static Backlog verify(StorageFiles files, Path directory, SyncedEnds ends)
            throws IOException, DamagedReplicaException {
        List<WalRecord> records = new ArrayList<>();
        List<String> damage =
                new WalEvidence(files, directory, ends).read((file, found) -> records.addAll(found.records()));
        if (!damage.isEmpty()) {
            throw new DamagedReplicaException(String.join("; ", damage));
        }
        return new Backlog(
                records.size(),
                records.stream()
                        .filter(record -> record.kind() == WalRecord.Kind.CREATE)
                        .map(WalRecord::group)
                        .collect(Collectors.toSet()));
    }

    /** Whether synced records were unreadable or missing when the log was opened. Any group may then lack entries or a vote. */
    public boolean isCorrupt() {
        return recovery.corrupt();
    }

    boolean isEnabled() {
        return setup.features().has(Feature.WRITE_AHEAD_LOG);
    }

    /** Whether it also takes payloads and rolls. */
    boolean isJournaling() {
        return setup.features().has(Feature.JOURNALED_PAYLOADS);
    }

    JournalLimit newJournalLimit() {
        return new JournalLimit(setup.nanoClock(), speed::isSlow);
    }

    public SyncedEnds ends() {
        return setup.ends();
    }

    GroupCreations creations() {
        return setup.creations();
    }

    /** Returns a future that completes with true once all the records are durable, or with false if the group has to sync its own files. */
    CompletableFuture<Boolean> append(List<WalRecord> records, Member member) {
        Pending pending = queue.add(records, member, false);
        if (pending.first().kind() == WalRecord.Kind.CREATE) {
            bursts.queued();
        } else {
            startWriting();
        }
        return pending.logged();
    }

    /** As {@link #append}, for the entry with which a new group's first leader starts. */
    CompletableFuture<Boolean> appendFirst(List<WalRecord> records, Member member) {
        Pending pending = queue.add(records, member, false);
        bursts.join();
        return pending.logged();
    }

    /** As {@link #append}, for records of an older file. The caller must {@link #await} the result. */
    CompletableFuture<Boolean> enqueueCopy(List<WalRecord> records, Member member) {
        return queue.add(records, member, true).logged();
    }

    private void startWriting() {
        if (queue.claimWrite()) {
            scheduleWrite(setup.fastWriter());
        }
    }

    /** As {@link #append}, but writes on the calling thread. */
    boolean appendNow(WalRecord record, Member member) {
        return await(queue.add(List.of(record), member, false).logged());
    }

    /** Writes on the calling thread until a result of {@link #append} is known. */
    boolean await(CompletableFuture<Boolean> logged) {
        while (!logged.isDone()) {
            writeBlock();
        }
        return logged.join();
    }

    /** Runs what a group has to do because this log did not take its records. */
    CompletableFuture<Void> inBackground(GroupLogFiles.Change change) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        change.run();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                setup.slowWriter());
    }

    private void scheduleWrite(Executor fastWriter) {
        try {
            (speed.isSlow() ? setup.slowWriter() : fastWriter).execute(this::writeQueued);
        } catch (RejectedExecutionException e) {
            writeQueued(); // the process is stopping
        }
    }

    private void writeQueued() {
        writeBlock();
        if (queue.finishWrite()) {
            scheduleWrite(setup.backlogWriter()); // behind the groups that are waiting to add their entries
        }
    }

    private void writeBlock() {
        synchronized (writing) {
            List<Pending> block = queue.takeBlock();
            if (!block.isEmpty()) {
                boolean logged = write(block);
                block.forEach(pending -> pending.logged().complete(logged));
            }
        }
    }

    private boolean write(List<Pending> block) {
        try {
            WalPart part = activePart(block);
            if (part == null) {
                return false;
            }
            List<WalRecord> records = new ArrayList<>(block.size());
            boolean createsGroup = false;
            boolean votes = false;
            for (Pending pending : block) {
                // Before the write, because a write that fails may still reach the disk.
                part.members.put(pending.first().group(), pending.member());
                records.addAll(pending.records());
                createsGroup |= pending.first().kind() == WalRecord.Kind.CREATE;
                votes |= pending.first().kind() == WalRecord.Kind.VOTE;
                expiry.logged(pending.copy());
            }
            if (createsGroup) {
                setup.creations().syncDirectories();
            }
            long start = setup.nanoClock().getAsLong();
            if (votes) {
                reclaimer.voted(start);
            }
            boolean first = !part.file.hasBlocks();
            boolean preallocated = part.file.append(records, blocks::take);
            speed.record(setup.nanoClock().getAsLong() - start);
            evidence.appended(part.file, first);
            if (!first && !preallocated && part.file.isWitnessed()) {
                syncLengthSoon();
            }
            if (part.file.endPosition() >= setup.fileBytes()) {
                seal();
            }
            return true;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            LOG.warn("cannot write the write-ahead log, groups sync their own files cause={}", e.toString());
            retryAtNanos = setup.nanoClock().getAsLong() + RETRY_NANOS;
            seal();
            return false;
        }
    }

    private void syncLengthSoon() {
        if (lengthSyncScheduled.compareAndSet(false, true)) {
            setup.scheduler().after(LENGTH_SYNC_DELAY, () -> setup.background().execute(this::syncLength));
        }
    }

    private void syncLength() {
        lengthSyncScheduled.set(false);
        try {
            setup.ends().sync();
        } catch (IOException e) {
            LOG.warn("cannot sync the length of the write-ahead log cause={}", e.toString());
        }
    }

    private @Nullable WalPart activePart(List<Pending> block) throws IOException {
        boolean witnessed = setup.ends().isEnabled();
        if (active != null && active.file.isWitnessed() != witnessed) {
            seal(); // the upgrade has been finalized
        }
        if (active != null || closed) {
            return active;
        }
        long now = setup.nanoClock().getAsLong();
        // A release has no alternative, and may be what allows the old files to be deleted.
        boolean releases = block.stream().anyMatch(pending -> pending.first().kind() == WalRecord.Kind.RELEASE);
        if (!releases && now - retryAtNanos < 0) {
            return null;
        }
        if (!releases && !reclaimer.hasRoom()) {
            retryAtNanos = now + RETRY_NANOS;
            reclaimer.runSoon();
            return null;
        }
        setup.files().createDirectories(setup.directory());
        WalFile file = new WalFile(setup.files(), setup.directory(), ++lastSequence, now, witnessed);
        WalPart part = new WalPart(file);
        active = part; // first, or reclaim() would take it for a full file
        parts.add(part);
        expiry.start(file);
        return part;
    }

    private void expire(long sequence) {
        synchronized (writing) {
            WalPart part = active;
            if (part != null && sequence == lastSequence && expiry.isDue(part)) {
                seal();
            }
        }
    }

    private void seal() {
        expiry.cancel();
        active = null;
        reclaimer.runSoon();
    }

    /**
     * Ensures that no record of the group is ever replayed. Its own files must be synced, and it must not append meanwhile.
     *
     * @throws IOException if that cannot be recorded. It succeeds again once the files with the group's records are deleted
     */
    void release(GroupId group) throws IOException {
        while (queue.contains(group)) {
            writeBlock();
        }
        synchronized (writing) { // a block that is being written has registered its groups by now
            if (parts.stream().noneMatch(part -> part.members.containsKey(group))) {
                return;
            }
        }
        setup.ends().sync(); // it is the only evidence of those records from now on
        release(Set.of(group));
    }

    private void release(Set<GroupId> groups) throws IOException {
        List<Pending> releases = groups.stream()
                .map(group -> queue.add(List.of(WalRecord.release(group)), Member.SYNCED, false))
                .toList();
        boolean logged = true;
        for (Pending release : releases) {
            logged &= await(release.logged());
        }
        if (!logged) {
            throw new IOException("cannot write to the write-ahead log in " + setup.directory());
        }
        parts.forEach(part -> groups.forEach(part.members::remove));
    }

    /**
     * All groups are about to close. They need no release, because their files no longer change and {@link #close} deletes their records.
     *
     * @param unregistered the number of groups without files
     */
    public void beginStop(int unregistered) {
        keepsEmptyGroups =
                unregistered > NEW_GROUPS_WRITTEN_AT_STOP_MAX && setup.ends().isEnabled();
        stopping = true;
    }

    /**
     * The process has no time left to sync the groups' files. From now on no file is deleted, and groups close as if the process had died.
     * Does not block.
     *
     * @return false if this log is disabled, so that the groups must still sync
     */
    public boolean keepAll() {
        if (!isEnabled()) {
            return false;
        }
        stopping = true;
        reclaimer.stop();
        keepsAllGroups = true;
        return true;
    }

    /**
     * Returns whether a closing group leaves its records in this log instead of syncing its files.
     *
     * @param empty whether it can be {@linkplain Member#carry carried}
     */
    boolean keepWhileDown(GroupId group, boolean empty) {
        boolean keeps = keepsAllGroups || (keepsEmptyGroups && empty);
        if (keeps) {
            kept.add(group);
        }
        return keeps;
    }

    boolean isStopping() {
        return stopping;
    }

    /** The group has closed without syncing its files, so its records are kept for {@link #restore}. */
    void abandon(GroupId group) {
        recovery.unrestored().add(group);
    }

    /** Whether the group's files are incomplete until {@link #restore} succeeds. */
    public boolean awaitsRestore(GroupId group) {
        return recovery.unrestored().contains(group);
    }

    /** Makes the files of a closed group complete and independent of this log. Must precede opening or rewriting them. */
    public void restore(GroupId group) throws IOException {
        if (kept.contains(group)) {
            throw new IOException("the broker is stopping");
        }
        replayIfWaiting(group);
        if (recovery.unrestored().contains(group)) {
            reclaimer.read(group).apply();
        }
        forget(group);
    }

    /** As {@link #restore}, for only reading the files, so it writes nothing unless they are incomplete. */
    public void restoreIfAbandoned(GroupId group) throws IOException {
        replayIfWaiting(group);
        if (recovery.unrestored().contains(group) || kept.contains(group)) {
            restore(group);
        }
    }

    /** Writes the records of an earlier process to the files of a group that has not opened since. */
    public void replayIfWaiting(GroupId group) throws IOException {
        LoggedGroup logged = recovery.waiting().get(group);
        if (logged != null) {
            logged.replay();
        }
    }

    /** Drops the records of a closed group whose files are no longer needed, and soon deletes the file that may contain them. */
    public void discard(GroupId group) throws IOException {
        synchronized (writing) {
            if (active != null) {
                expiry.hasten();
            }
        }
        forget(group);
    }

    private void forget(GroupId group) throws IOException {
        Optional.ofNullable(recovery.waiting().remove(group)).ifPresent(LoggedGroup::discard);
        if (recovery.unrestored().remove(group)) {
            parts.forEach(part -> part.members.replace(group, Member.SYNCED));
            reclaimer.runSoon();
        }
        release(group);
    }

    /** Pauses the syncs in the background before the first vote is logged. */
    public void expectVotes() {
        reclaimer.expectVotes();
    }

    /** As {@link WalReclaimer#run}. */
    void reclaim() {
        reclaimer.run();
    }

    boolean isActive(WalPart part) {
        return part.equals(active);
    }

    /** Runs the action while no block is being written. */
    void betweenBlocks(GroupLogFiles.Change action) throws IOException {
        synchronized (writing) {
            action.run();
        }
    }

    /** Call it after closing the groups. It leaves no files behind unless a group failed to sync, or it {@linkplain #keepWhileDown keeps} some. */
    @Override
    public void close() {
        stopping = true;
        endFile(!keepsEmptyGroups);
        if (!keepsEmptyGroups || recovery.waiting().values().stream().noneMatch(LoggedGroup::isWaiting)) {
            reclaim();
        }
        reclaimer.close();
        endFile(true);
        for (WalPart part : parts) {
            try {
                part.file.close();
            } catch (IOException e) {
                LOG.warn("cannot close the write-ahead log file={}", part.file.path(), e);
            }
        }
    }

    private void endFile(boolean last) {
        synchronized (writing) {
            closed = last;
            expiry.cancel();
            active = null;
        }
    }
}
