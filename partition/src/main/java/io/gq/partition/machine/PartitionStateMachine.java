package io.gq.partition.machine;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.GroupId;
import io.gq.core.Invariant;
import io.gq.core.TopicId;
import io.gq.core.activity.RetentionHold;
import io.gq.core.queue.Job;
import io.gq.core.record.RecordBatch;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.Entry;
import io.gq.core.replication.FileWrite;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.PayloadStore;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.replication.StateMachine;
import io.gq.partition.log.CleaningProgress;
import io.gq.partition.log.LastWrites;
import io.gq.partition.log.LogCleaner;
import io.gq.partition.log.LogScrub;
import io.gq.partition.log.LogVerdict;
import io.gq.partition.log.LogVerification;
import io.gq.partition.log.ReadSpace;
import io.gq.partition.log.SegmentInfo;
import io.gq.partition.log.SegmentedLog;
import io.gq.partition.log.Slice;
import io.gq.partition.log.TimestampOffset;
import io.gq.partition.machine.command.LoggedAssignment;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.partition.state.content.IdTable;
import io.gq.partition.state.content.JobStates;
import io.gq.partition.state.content.KnownIds;
import io.gq.partition.state.delay.DelayTable;
import io.gq.partition.state.half.HalfMessageTable;
import io.gq.partition.state.level2.ContentTable;
import io.gq.partition.state.load.LoadState;
import io.gq.partition.state.load.TableValidator;
import io.gq.partition.state.producer.ProducerStateTable;
import io.gq.partition.state.queue.QueueTable;
import io.gq.partition.state.route.RouteTable;
import io.gq.partition.state.tier.RemoteReader;
import io.gq.partition.state.transaction.CommittedReader;
import io.gq.partition.state.transaction.TransactionTable;
import io.gq.partition.tier.PartitionObjects;
import io.gq.partition.tier.TierStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One replica of a partition. What an entry means was decided before it was logged: applying an APPEND moves the high watermark over
 * the batches that the {@link PayloadStore} wrote and remembers their producers; applying a TRIM moves the log start.
 *
 * <p>The state between checkpoints is in memory and comes back by replay; a checkpoint is one batch of the state store, written after
 * the segments it speaks of are durable.
 */
public final class PartitionStateMachine implements StateMachine, PartitionView {

    /** {@link #leaderTerm} of a replica that does not lead. */
    public static final long NOT_LEADING = -1;

    private static final Logger LOG = LoggerFactory.getLogger(PartitionStateMachine.class);

    private final PartitionMachineFactory disk;
    private final GroupId group;
    private final Path directory;
    private final LogEvents events;
    private final PartitionTables tables;
    private final CheckpointStore checkpoints;
    private final AppliedState applied;
    private final DurableState durable;
    private final TableVerification verification;
    private final List<LeadershipListener> leadershipListeners = new CopyOnWriteArrayList<>();

    private volatile PartitionConfig config;
    private volatile long configVersion = 1;
    private volatile @Nullable RemoteReader remote;
    private volatile @Nullable TieredLog tiers;
    private volatile @Nullable SegmentedLog log;
    private volatile @Nullable PartitionPayloads payloads;
    private volatile @Nullable LogCleaner cleaner;
    private volatile long leaderTerm = NOT_LEADING;
    private volatile Features features = () -> Feature.LEVEL_FIRST;

    PartitionStateMachine(
            PartitionMachineFactory disk,
            GroupId group,
            Path directory,
            PartitionConfig config,
            ReplicaListener listener,
            PartitionTables tables) {
        this.disk = disk;
        this.group = group;
        this.directory = directory;
        this.events = new LogEvents(group, this::follow, listener);
        this.tables = tables;
        this.checkpoints = new CheckpointStore(group, disk.store(), tables);
        this.applied = new AppliedState(group, disk.metrics(), tables);
        this.durable = new DurableState(group, checkpoints, applied, tables, disk.metrics(), listener);
        this.verification = new TableVerification(applied, tables);
        this.config = config;
    }

    // ---- lifecycle

    @Override
    public LogPosition open(LogTail tail) throws IOException, DamagedReplicaException {
        return open(tail, List.of());
    }

    @Override
    public LogPosition open(LogTail tail, List<FileWrite> journaled) throws IOException, DamagedReplicaException {
        try {
            return recover(tail, journaled);
        } catch (IOException | DamagedReplicaException | RuntimeException e) {
            durable.close(); // returns what the tables took from the memory budget
            throw e;
        }
    }

    private LogPosition recover(LogTail tail, List<FileWrite> journaled) throws IOException, DamagedReplicaException {
        CheckpointStore.Loaded loaded = checkpoints.open();
        LogPosition position = loaded.meta().position();
        LoggedCommands.checkFollows(tail, position);
        SegmentedLog opened = SegmentedLog.open(
                directory,
                disk.files(),
                disk.flusher(),
                events,
                config.log(),
                loaded.log(),
                LoggedCommands.stored(tail, position.index()),
                tail.startIndex(),
                journaled);
        if (!tables.appendTimes().opened(opened.endOffset())) {
            tables.appendTimes().guess(LastWrites.of(opened));
        }
        applied.load(loaded.meta());
        durable.opened(position, opened);
        tiers = new TieredLog(opened, tables.extents(), remote);
        log = opened;
        payloads = new PartitionPayloads(opened);
        cleaner = new LogCleaner(opened, new ReplicaCleaning(this, durable));
        LOG.atLevel(opened.endOffset() == 0 ? Level.DEBUG : Level.INFO)
                .log(
                        "partition opened group={} checkpoint={} logStart={} highWatermark={} logEnd={}",
                        group,
                        position,
                        opened.startOffset(),
                        opened.highWatermark(),
                        opened.endOffset());
        return position;
    }

    /** Stored bytes that were found damaged since the machine was made, also while it opened and nobody knew it yet. */
    public Optional<String> damage() {
        return events.damage();
    }

    @Override
    public void close() throws IOException {
        follow();
        LogCleaner cleaning = cleaner;
        if (cleaning != null) {
            cleaning.close();
        }
        durable.close();
        verification.close();
        tables.appendTimes().close();
        SegmentedLog open = log;
        if (open != null) {
            open.close();
        }
    }

    /** Takes effect at once; no entry of the Raft log depends on it. */
    public void reconfigure(PartitionConfig newConfig) {
        config = newConfig;
        SegmentedLog open = log;
        if (open != null) {
            open.reconfigure(newConfig.log());
        }
    }

    /** Like {@link #reconfigure(PartitionConfig)}, with the version of the metadata that the settings come from. Calls must not overlap. */
    public void reconfigure(PartitionConfig newConfig, long metadataVersion) {
        reconfigure(newConfig);
        configVersion = metadataVersion;
    }

    /** The metadata version to put into a trim or compaction. Read it before {@link #config}, which is then at least that new. */
    public long configVersion() {
        return features.has(Feature.METADATA_VERSIONS) ? configVersion : PartitionCommand.UNVERSIONED;
    }

    /** The highest metadata version that an applied trim or compaction has named. Takes no lock. */
    public long loggedConfigVersion() {
        return tables.metadataVersion();
    }

    // ---- the replicated machine

    @Override
    public Outcome apply(Entry entry) {
        if (entry.index() <= applied.position().index()) {
            return Outcome.DONE;
        }
        Outcome outcome = durable.apply(entry, log());
        verification.applied(entry);
        leadershipListeners.forEach(LeadershipListener::applied);
        return outcome;
    }

    /** The leader of a queue reads rows as soon as any append is applied. */
    @Override
    public boolean appliesFromMemory(ByteBuffer command) {
        boolean rowsInMemory = tables.upgraded() && tables.rows().isCached();
        if (durable.awaitsMemory() || (applied.mayHaveQueues() && !rowsInMemory)) {
            return false;
        }
        EntryCost cost = EntryCost.of(command);
        return cost == EntryCost.NO_ROWS || (cost == EntryCost.FEW_ROWS && rowsInMemory);
    }

    @Override
    public void skip(LogPosition position) {
        if (position.index() > applied.position().index()) {
            durable.skip(position, log());
            leadershipListeners.forEach(LeadershipListener::applied);
        }
    }

    @Override
    public LogPosition applied() {
        return applied.position();
    }

    @Override
    public @Nullable String verify(long term, ByteBuffer command) {
        return LoggedCommands.verify(term, command, log().endOffset());
    }

    @Override
    public PayloadStore payloads() {
        PartitionPayloads open = payloads;
        Invariant.check(open != null, "group %s: not open", group);
        return Objects.requireNonNull(open);
    }

    // ---- leadership

    @Override
    public void lead(long term) {
        leaderTerm = term;
        leadershipListeners.forEach(LeadershipListener::leadershipChanged);
    }

    @Override
    public void follow() {
        leaderTerm = NOT_LEADING;
        leadershipListeners.forEach(LeadershipListener::leadershipChanged);
    }

    /** The term this replica leads, with every entry of earlier terms applied; else {@link #NOT_LEADING}. */
    public long leaderTerm() {
        return leaderTerm;
    }

    /** @return ends the calls */
    public Runnable onLeadership(LeadershipListener newListener) {
        leadershipListeners.add(newListener);
        newListener.leadershipChanged();
        return () -> leadershipListeners.remove(newListener);
    }

    /** Where the applied entries end: at the log end where nothing is in flight. */
    public long appliedOffset() {
        return applied.committedOffset();
    }

    /** Time of the last applied entry; {@code Long.MIN_VALUE} where there is none. */
    public long lastTimestampMs() {
        return applied.lastTimestampMs();
    }

    /** Producers as of the applied state. */
    public ProducerStateTable producers() {
        return tables.producers();
    }

    /** Transactions as of the applied state. */
    public TransactionTable transactions() {
        return tables.transactions();
    }

    /** The assignment as of the applied state. Takes no lock. */
    public LoggedAssignment assignment() {
        return tables.assignment();
    }

    /** How far the tables are loaded, as of the applied state. Takes no lock. */
    public LoadState loadState() {
        return tables.loadState();
    }

    /** Whether the leader appends only loaded records, and proposes no retention, compaction or delivery. */
    public boolean loading() {
        return config.loading() || loadState().partial();
    }

    /** Queues as of the applied state. */
    public QueueTable queues() {
        return tables.queues();
    }

    /** Records that wait for their time, as of the applied state. */
    public DelayTable delays() {
        return tables.delays();
    }

    /** The cursors and marks of routes as of the applied state. */
    public RouteTable routes() {
        return tables.routes();
    }

    /** Half messages as of the applied state. */
    public HalfMessageTable halfMessages() {
        return tables.halfMessages();
    }

    /** Identities and batch contents as of the applied state, at either feature level. */
    public KnownIds contents() {
        return tables.contents();
    }

    /** The identities at feature level 3; empty until the partition is {@link #upgraded}. */
    public IdTable ids() {
        return tables.ids();
    }

    /** The identities at feature level 2; empty once the partition is {@link #upgraded}. */
    public ContentTable level2Contents() {
        return tables.level2Contents();
    }

    /** As {@link JobStates#stateOf}; always null before the partition is {@link #upgraded}. */
    public Job.@Nullable State jobState(long offset, long endedSinceMs) {
        return readTables(() -> upgraded() ? tables.jobs().stateOf(offset, endedSinceMs) : null);
    }

    /** Runs a short read of the tables between two entries. */
    public <T extends @Nullable Object> T readTables(Supplier<T> read) {
        synchronized (tables.rows()) {
            return read.get();
        }
    }

    /** Sets where the leader learns the cluster's feature level. Applying entries never depends on it. */
    public void observe(Features cluster) {
        features = cluster;
    }

    /** Sets where the records of a tiered partition are stored. Call it before the replica opens. Applying entries never depends on it. */
    public void useStore(TierStorage storage, TopicId topic, int partition) {
        PartitionObjects objects = new PartitionObjects(storage.store(), topic, partition, storage.metrics());
        remote = new RemoteReader(tables.extents(), objects, storage.cache());
    }

    /** Whether this replica has applied a command of feature level 3. */
    public boolean upgraded() {
        return tables.upgraded();
    }

    /** Whether a leader writes commands of feature level 3. */
    public boolean level3() {
        return upgraded() || features.has(Feature.STORED_TABLES);
    }

    /** What a leader may write. Applying an entry never depends on it. */
    public Features features() {
        return features;
    }

    public PartitionMetrics metrics() {
        return disk.metrics();
    }

    /** By when the records were there. Of this replica alone; no entry changes it. */
    public AppendTimes appendTimes() {
        return tables.appendTimes();
    }

    /** The next entry begins a segment, here and on no other replica. */
    public void beginSegment() {
        log().beginSegment();
    }

    // ---- compaction

    /** The first offset that must be neither deleted nor compacted; {@code Long.MAX_VALUE} if there is none. */
    public long holdOffset() {
        return applied.holdOffset();
    }

    /** The parts of {@link #holdOffset} that operators can act on. */
    public Map<RetentionHold, Long> holds() {
        return tables.holds();
    }

    /** The {@link #holdOffset} once all delayed records are relocated. */
    public long holdOffsetWithoutDelays() {
        return tables.firstHeldOffset(table -> !(table instanceof DelayTable));
    }

    /** The first offset that has to stay on the disks, with or without those that relocating delayed records would release. */
    public long evictionHold(boolean withDelays) {
        return readTables(() -> tables.evictionHold(localStartOffset(), withDelays));
    }

    @Override
    public long cleanTo() {
        return tables.cleanTo();
    }

    @Override
    public CleaningProgress cleaning() {
        return log().cleaning();
    }

    /** The bytes of the entries that end at or below the offset. Reads the disk. */
    public long bytesBelow(long offset) {
        return log().reader().bytesBelow(offset);
    }

    /** The cleaner of the open replica. It does nothing unless somebody runs its steps. */
    public LogCleaner cleaner() {
        return Objects.requireNonNull(cleaner, "not open");
    }

    // ---- durable states

    @Override
    public LogPosition checkpoint() throws IOException {
        return durable.checkpoint();
    }

    @Override
    public boolean requestCheckpoint() {
        durable.requestCheckpoint();
        return true;
    }

    @Override
    public LogPosition checkpointed() {
        return durable.checkpointed();
    }

    /** How many offsets this replica would apply anew after a crash. */
    public long sinceCheckpoint() {
        return durable.sinceCheckpoint();
    }

    @Override
    public ByteBuffer held() {
        return SnapshotProgress.of(log(), durable.checkpointed().index()).encode();
    }

    @Override
    public SnapshotReader snapshot(ByteBuffer held) throws IOException {
        return applied.snapshot(log(), SnapshotProgress.decode(held));
    }

    @Override
    public LogPosition install(SnapshotReader snapshot) throws IOException {
        return durable.install(snapshot);
    }

    // ---- backups

    /** @throws BrokerException NOT_READY while tables of feature level 2, which a backup cannot hold, are being migrated */
    public void checkExportable() {
        boolean awaitsUpgrade = !upgraded() && (!queues().ids().isEmpty() || config.deduplicationMs() > 0);
        if (awaitsUpgrade || tables.level2Delays().records() > 0) {
            throw new BrokerException(
                    ErrorCode.NOT_READY,
                    "The tables of group " + group + " are still being migrated to feature level 3.");
        }
    }

    /** As {@link TableValidator#checkAll}, for tables that are being loaded. Reads the disk. */
    public void validateTables() {
        TableValidator.checkAll(tables.rows(), appliedOffset(), new LoggedPayloads(this));
    }

    /** The heap size of the row changes that {@link #export} has to copy; a checkpoint resets it. */
    public long changedRowBytes() {
        return tables.rows().changedBytes();
    }

    /** @throws BrokerException as {@link #checkExportable}; THROTTLED if other exports and snapshots use up the memory budget */
    public PartitionExport export() {
        checkExportable();
        return applied.export(log(), tiers());
    }

    // ---- the readers' view

    public GroupId group() {
        return group;
    }

    @Override
    public long logStartOffset() {
        return tiers().startOffset();
    }

    @Override
    public long localStartOffset() {
        return log().startOffset();
    }

    @Override
    public long knownEndOfTerm(int term) {
        return Math.max(logStartOffset(), tables.extents().uploadedEndWithin(term));
    }

    @Override
    public TierStatus tierStatus() {
        return tiers().status();
    }

    @Override
    public long highWatermark() {
        return log().highWatermark();
    }

    @Override
    public long lastStableOffset() {
        // The table changes before the high watermark moves, so it knows every transaction below the one read first.
        long highWatermark = highWatermark();
        return Math.min(highWatermark, tables.transactions().firstOpenOffset());
    }

    @Override
    public long logEndOffset() {
        return log().endOffset();
    }

    @Override
    public long bytes() {
        return log().bytes();
    }

    public List<SegmentInfo> segments() {
        return log().infos();
    }

    /** What retention by size counts and deletes, oldest first. May read the disk. */
    public List<SegmentInfo> retainedParts() {
        return tables.extents().remoteBytes() == 0 ? segments() : readTables(tiers()::retainedParts);
    }

    @Override
    public PartitionConfig config() {
        return config;
    }

    @Override
    public Slice read(long offset, int bytesMax, ReadSpace space) {
        return tiers().read(offset, bytesMax, space, Long.MAX_VALUE);
    }

    @Override
    public Slice readCommitted(long offset, int bytesMax, ReadSpace space) {
        long lastStableOffset = lastStableOffset();
        TransactionTable transactions = tables.transactions();
        long unfilteredEnd = offset >= transactions.abortedEnd() ? lastStableOffset : 0;
        Slice slice = tiers().read(offset, bytesMax, space, unfilteredEnd);
        return slice.file() != null ? slice : CommittedReader.filter(slice, offset, lastStableOffset, transactions);
    }

    @Override
    public boolean isAbortMarker(long offset) {
        return tables.transactions().isAbortMarker(offset);
    }

    @Override
    public boolean readsFromMemory(long offset) {
        return offset >= Math.max(localStartOffset(), tables.transactions().abortedEnd())
                && log().reader().readsFromMemory(offset);
    }

    @Override
    public RecordBatch readNested(long offset, int position, int length) {
        return tiers().readNested(offset, position, length);
    }

    @Override
    public Optional<TimestampOffset> offsetForTimestamp(long timestampMs) {
        return tiers().find(timestampMs);
    }

    @Override
    public PartitionDigest digest() {
        return PartitionDigest.of(log(), cleanTo());
    }

    /** Goes through what is committed, a stretch at a time, and reads it from the disk. For one thread, which closes it. */
    public LogScrub scrub() {
        return new LogScrub(log(), LogScrub.Visitor.NONE);
    }

    @Override
    public LogVerdict verify(long fromOffset, long toOffset) throws IOException {
        return new LogVerification(log(), fromOffset, toOffset, this::cleanTo).run();
    }

    @Override
    public TableVerification tableVerification() {
        return verification;
    }

    /** All that the entries up to {@link #applied} made, as text: equal on all replicas at equal positions. Slow. */
    public String stateDigest() {
        return digest() + " " + tablesDigest();
    }

    /** {@link #stateDigest} without what the batches hold. */
    public String tablesDigest() {
        return applied.digest(log());
    }

    @Override
    public Runnable onHighWatermark(LongConsumer newListener) {
        return events.onHighWatermark(newListener);
    }

    public TieredLog tiers() {
        TieredLog open = tiers;
        Invariant.check(open != null, "group %s: not open", group);
        return Objects.requireNonNull(open);
    }

    private SegmentedLog log() {
        SegmentedLog open = log;
        Invariant.check(open != null, "group %s: not open", group);
        return Objects.requireNonNull(open);
    }
}
