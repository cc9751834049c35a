package io.gq.partition.machine;

import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.activity.RetentionHold;
import io.gq.core.store.StateStore;
import io.gq.partition.machine.command.LoggedAssignment;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.content.IdTable;
import io.gq.partition.state.content.JobStates;
import io.gq.partition.state.content.KnownIds;
import io.gq.partition.state.delay.DelayTable;
import io.gq.partition.state.half.HalfMessageTable;
import io.gq.partition.state.level2.BatchDelayTable;
import io.gq.partition.state.level2.ContentTable;
import io.gq.partition.state.level2.QueueCheckpoints;
import io.gq.partition.state.load.LoadState;
import io.gq.partition.state.producer.ProducerStateTable;
import io.gq.partition.state.producer.StoredProducers;
import io.gq.partition.state.queue.QueueTable;
import io.gq.partition.state.route.RouteTable;
import io.gq.partition.state.tier.ExtentTable;
import io.gq.partition.state.transaction.TransactionTable;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.FeatureTable;
import io.gq.partition.table.Frames;
import io.gq.partition.table.PartitionTable;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.RowTable;
import io.gq.partition.table.Rows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tables of one partition. A {@link FeatureTable} is listed once in {@code features}, and is then reloaded, trimmed and asked which
 * records it holds. Checkpoints, snapshots and digests go through the list of {@link PartitionTable}s, one of which stores all rows.
 */
final class PartitionTables {

    /** The row that marks a partition as upgraded; its value is the feature level of the rows. */
    private static final byte[] LEVEL = RowPrefix.LEVEL.key();

    private static final byte[] ASSIGNMENT = RowPrefix.ASSIGNMENT.key();
    private static final byte[] CLEAN_TO = RowPrefix.CLEANUP.key();

    /** Shares the prefix of {@link #CLEAN_TO}, which every version's restore drops: each cluster counts its own metadata versions. */
    private static final byte[] METADATA_VERSION = RowPrefix.CLEANUP.key('V');

    private final ProducerStateTable producers;
    private final TransactionTable transactions;
    private final CheckpointScheduler scheduler;
    private final RowTable rows;
    private final AppendTimes appendTimes;
    private final QueueTable queues;
    private final DelayTable delays;
    private final BatchDelayTable level2Delays;
    private final ContentTable contents;
    private final JobStates jobs = new PartitionJobs(this);
    private final IdTable ids;
    private final HalfMessageTable halfMessages;
    private final RouteTable routes;
    private final ExtentTable extents;
    private final List<FeatureTable> features;
    private final List<PartitionTable> all = new ArrayList<>();
    private volatile boolean upgraded;
    private volatile long cleanTo;
    private volatile long metadataVersion;
    private volatile LoadState loadState = LoadState.INITIAL;
    private volatile LoggedAssignment assignment = LoggedAssignment.NONE;

    /** @param more tables beside those that every partition has */
    PartitionTables(GroupId group, StateStore store, PartitionTable... more) {
        this(group, store, CheckpointScheduler.standalone(), more);
    }

    PartitionTables(GroupId group, StateStore store, CheckpointScheduler scheduler, PartitionTable... more) {
        this.scheduler = scheduler;
        rows = new RowTable(group, store, scheduler.memory());
        add(rows);
        transactions = new TransactionTable(rows);
        producers = new ProducerStateTable(id -> transactions.open(id) != null);
        appendTimes = new AppendTimes(group, store);
        add(appendTimes);
        add(new StoredProducers(group, store, producers));

        level2Delays = new BatchDelayTable(group, store);
        add(level2Delays);
        delays = new DelayTable(rows, level2Delays);
        queues = new QueueTable(rows);
        add(new QueueCheckpoints(group, store, queues, rows, this::upgraded));

        contents = new ContentTable(group, store);
        add(contents);
        ids = new IdTable(rows, jobs);
        halfMessages = new HalfMessageTable(rows);
        routes = new RouteTable(rows);
        extents = new ExtentTable(rows);
        // Every version must trim the tables in this order.
        features = List.of(queues, delays, halfMessages, contents, ids, transactions, routes);
        for (PartitionTable table : more) {
            add(table);
        }
    }

    private void add(PartitionTable table) {
        boolean taken = CheckpointStore.LETTERS.indexOf(table.letter()) >= 0
                || all.stream().anyMatch(other -> other.letter() == table.letter());
        if (taken) {
            throw new IllegalArgumentException(
                    "letter of a table: " + (char) table.letter() + " (expected: one that nothing else has)");
        }
        all.add(table);
    }

    ProducerStateTable producers() {
        return producers;
    }

    TransactionTable transactions() {
        return transactions;
    }

    CheckpointScheduler scheduler() {
        return scheduler;
    }

    RowTable rows() {
        return rows;
    }

    QueueTable queues() {
        return queues;
    }

    BatchDelayTable level2Delays() {
        return level2Delays;
    }

    DelayTable delays() {
        return delays;
    }

    HalfMessageTable halfMessages() {
        return halfMessages;
    }

    RouteTable routes() {
        return routes;
    }

    ExtentTable extents() {
        return extents;
    }

    KnownIds contents() {
        return upgraded ? ids : contents;
    }

    ContentTable level2Contents() {
        return contents;
    }

    IdTable ids() {
        return ids;
    }

    JobStates jobs() {
        return jobs;
    }

    LoggedAssignment assignment() {
        return assignment;
    }

    void assign(LoggedAssignment next) {
        if (next.epoch() > assignment.epoch()) {
            Encoder row = new Encoder();
            next.encode(row);
            rows.put(ASSIGNMENT, row.toArray());
            assignment = next;
        }
    }

    long cleanTo() {
        return cleanTo;
    }

    void raiseCleanTo(long offset) {
        if (offset > cleanTo) {
            rows.put(CLEAN_TO, new Encoder().i64(offset).toArray());
            cleanTo = offset;
        }
    }

    /** The highest metadata version that a trim or compaction has named. */
    long metadataVersion() {
        return metadataVersion;
    }

    void raiseMetadataVersion(long version) {
        if (version > metadataVersion) {
            rows.put(METADATA_VERSION, new Encoder().i64(version).toArray());
            metadataVersion = version;
        }
    }

    LoadState loadState() {
        return loadState;
    }

    void loadState(LoadState next) {
        next.write(rows);
        loadState = next;
    }

    /** Deletes the rows that were loaded, and keeps those that describe this Raft group. */
    void discardLoaded() {
        List<Row> own = Stream.of(ASSIGNMENT, CLEAN_TO, METADATA_VERSION, LEVEL)
                .flatMap(key -> rows.scan(key, 1).stream())
                .toList();
        byte[] catalogue = RowPrefix.EXTENTS.key();
        rows.deleteRange(new byte[0], catalogue);
        rows.deleteRange(Rows.after(catalogue), new byte[] {(byte) 0xff});
        own.forEach(row -> rows.put(row.key(), row.value()));
        reload();
    }

    /** Drops what refers to records below the log start. */
    void trimmed(long logStart, long entryMs) {
        features.forEach(table -> table.trimmed(logStart, entryMs));
    }

    /** Returns the first offset that one of the selected tables holds; {@code Long.MAX_VALUE} if there is none. */
    long firstHeldOffset(Predicate<FeatureTable> selected) {
        return features.stream()
                .filter(selected)
                .mapToLong(table -> table.firstHeldOffset().orElse(Long.MAX_VALUE))
                .reduce(Long.MAX_VALUE, Math::min);
    }

    /**
     * Returns the first offset that has to stay on the disks. A queue or a route that is reading evicted records holds nothing until it has
     * caught up: it depends on the store anyway, and a long replay would fill the disks.
     */
    long evictionHold(long localStart, boolean withDelays) {
        if (loadState.partial()) {
            return Long.MAX_VALUE; // the tables must not be read until all their rows have arrived
        }
        long readers = Math.min(queues.firstHeldFrom(localStart), routes.firstHeldFrom(localStart));
        return Math.min(
                readers,
                firstHeldOffset(table -> !(table instanceof QueueTable || table instanceof RouteTable)
                        && (withDelays || !(table instanceof DelayTable))));
    }

    /** Returns the first offset that each kind of feature holds. */
    Map<RetentionHold, Long> holds() {
        Map<RetentionHold, Long> holds = new EnumMap<>(RetentionHold.class);
        queues.firstHeldOffset().ifPresent(offset -> holds.put(RetentionHold.QUEUE, offset));
        routes.firstHeldOffset().ifPresent(offset -> holds.put(RetentionHold.ROUTE, offset));
        transactions.firstHeldOffset().ifPresent(offset -> holds.put(RetentionHold.TRANSACTION, offset));
        halfMessages.firstHeldOffset().ifPresent(offset -> holds.put(RetentionHold.HALF_MESSAGE, offset));
        delays.firstHeldOffset().ifPresent(offset -> holds.put(RetentionHold.DELAYED_RECORD, offset));
        return holds;
    }

    boolean upgraded() {
        return upgraded;
    }

    /** Moves the level-2 tables into the rows. The next checkpoint writes the new rows and deletes the old ones in one batch. */
    void upgrade(long committedOffset) {
        rows.put(LEVEL, new byte[] {(byte) Feature.STORED_TABLES.level()});
        if (contents.moveTo(ids) && (!queues.ids().isEmpty() || delays.records() > 0)) {
            ids.requestBackfill(0, committedOffset); // level 2 may have evicted the ids of open jobs
        }
        queues.upgrade(rows);
        upgraded = true;
    }

    /** Rebuilds what is derived from the rows, after they were loaded or replaced. */
    void reload() {
        byte[] level = rows.get(LEVEL);
        if (level != null && level[0] > Feature.LEVEL_KNOWN) {
            throw new UnsupportedVersionException(
                    "tables of feature level " + level[0] + " (expected: <= " + Feature.LEVEL_KNOWN + ")");
        }
        upgraded = level != null;
        byte[] assigned = rows.get(ASSIGNMENT);
        assignment = assigned == null
                ? LoggedAssignment.NONE
                : LoggedAssignment.decode(new Decoder(ByteBuffer.wrap(assigned)));
        byte[] compacted = rows.get(CLEAN_TO);
        cleanTo = compacted == null ? 0 : new Decoder(compacted).i64();
        byte[] versioned = rows.get(METADATA_VERSION);
        metadataVersion = versioned == null ? PartitionCommand.UNVERSIONED : new Decoder(versioned).i64();
        loadState = LoadState.read(rows);
        extents.reload();
        if (!loadState.partial()) { // otherwise the tables stay empty until their last row has arrived
            features.forEach(FeatureTable::reload);
        }
    }

    AppendTimes appendTimes() {
        return appendTimes;
    }

    /** As {@link PartitionTable#load}, of every table. */
    void load() {
        all.forEach(PartitionTable::load);
        reload();
    }

    void loadEmpty() {
        all.forEach(PartitionTable::loadEmpty);
        reload();
    }

    void save(StateStore.Batch batch) {
        all.forEach(table -> table.save(batch));
    }

    void notSaved() {
        all.forEach(PartitionTable::notSaved);
    }

    /** The frames of all tables as they are now, each made when it is asked for. */
    Frames snapshot() {
        Map<PartitionTable, Iterator<ByteBuffer>> bodies = new LinkedHashMap<>();
        Frames rowFrames = rows.snapshot();
        all.forEach(table -> bodies.put(table, table.equals(rows) ? rowFrames : table.snapshot()));
        return new Frames() {
            @Override
            public void close() {
                rowFrames.close();
            }

            @Override
            public boolean hasNext() {
                bodies.values().removeIf(left -> !left.hasNext());
                return !bodies.isEmpty();
            }

            @Override
            public ByteBuffer next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                Map.Entry<PartitionTable, Iterator<ByteBuffer>> first =
                        bodies.entrySet().iterator().next();
                return SnapshotFrames.table(
                        first.getKey().frameKind(), first.getValue().next());
            }
        };
    }

    Incoming receive() {
        return new Incoming(all);
    }

    /** What replicas are compared by. */
    String digest() {
        return all.stream()
                .map(PartitionTable::digest)
                .filter(digest -> !digest.isEmpty())
                .collect(Collectors.joining(" "));
    }

    /** All tables as a snapshot brings them. */
    static final class Incoming {

        private final Map<PartitionTable, PartitionTable.Incoming> tables = new LinkedHashMap<>();

        private Incoming(List<PartitionTable> all) {
            all.forEach(table -> tables.put(table, table.receive()));
        }

        /** Gives the body of a frame to the tables that have frames of this kind; false if there is none. */
        boolean add(byte kind, ByteBuffer body) throws IOException {
            boolean known = false;
            for (Map.Entry<PartitionTable, PartitionTable.Incoming> table : tables.entrySet()) {
                if (table.getKey().frameKind() == kind) {
                    table.getValue().add(body.duplicate());
                    known = true;
                }
            }
            return known;
        }

        void adopt() {
            tables.values().forEach(PartitionTable.Incoming::adopt);
        }
    }
}
