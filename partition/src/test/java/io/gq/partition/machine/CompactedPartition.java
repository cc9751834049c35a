package io.gq.partition.machine;

import io.gq.core.Feature;
import io.gq.core.record.Compression;
import io.gq.core.replication.SnapshotReader;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.log.CompactionProposer;
import io.gq.partition.log.CleanerMetrics;
import io.gq.partition.log.LogCleaner;
import io.gq.partition.machine.config.CompactionPolicy;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.testing.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;

/** One compacted replica whose proposals, purges and cleaner steps the test runs. */
final class CompactedPartition {

    static final Duration RETENTION = Duration.ofHours(1);
    static final CompactionPolicy POLICY =
            new CompactionPolicy(OptionalLong.of(RETENTION.toMillis()), 0, Long.MAX_VALUE, 0.5);

    final DirectGroup group;
    final ManualClock clock;
    PartitionAppender appender;

    /** Each step handles one entry. */
    LogCleaner.Limits limits = new LogCleaner.Limits(1 << 20, 1);

    int passes;

    CompactedPartition() {
        this(new DirectGroup(), new ManualClock());
    }

    CompactedPartition(DirectGroup group, ManualClock clock) {
        this.group = group;
        this.clock = clock;
        policy(POLICY);
        appender = lead();
    }

    private PartitionAppender lead() {
        machine().observe(() -> Feature.LEVEL_KNOWN);
        group.lead();
        return new PartitionAppender(machine(), group, AppenderConfig.DEFAULT, clock, PartitionMetrics.NONE);
    }

    PartitionStateMachine machine() {
        return group.machine;
    }

    void policy(CompactionPolicy policy) {
        group.config = new ConfigBuilder(group.config).compaction(policy).build();
        machine().reconfigure(group.config);
    }

    /** Appends one batch, in the notation of {@link KeyedLog}. */
    void append(String... records) {
        appender.append(KeyedLog.batch(Compression.NONE, List.of(records))).join();
    }

    /** Appends batches of one record each, whose keys no other call uses. */
    void fill(int records) {
        for (int i = 0; i < records; i++) {
            append("filler" + machine().highWatermark() + "=x");
        }
    }

    CompactionProposer proposer() {
        return new CompactionProposer(new LeaderContext(machine(), group, clock), 0);
    }

    /** Logs a compaction, and lets Raft forget every entry. */
    void release(long cleanTo) throws IOException {
        proposer().compactTo(cleanTo).join();
        purge();
    }

    void purge() throws IOException {
        machine().payloads().purged(machine().checkpoint().index() + 1);
    }

    LogCleaner.Status step() throws IOException {
        LogCleaner.Status status = machine()
                .cleaner()
                .step(OptionalLong.of(clock.millis()), limits, CleanerMetrics.NONE)
                .status();
        passes += status == LogCleaner.Status.PASS_COMPLETED ? 1 : 0;
        return status;
    }

    /** Runs the cleaner until it has nothing left that it can do. */
    LogCleaner.Status clean() throws IOException {
        LogCleaner.Status status;
        do {
            status = step();
        } while (status == LogCleaner.Status.CLEANING || status == LogCleaner.Status.PASS_COMPLETED);
        return status;
    }

    void compact() throws IOException {
        release(machine().highWatermark());
        clean();
    }

    void expireTombstones() throws IOException {
        clock.advance(RETENTION);
        purge();
        clean();
    }

    /** Loses power, with everything that was not synced. */
    void crash() {
        group.files.crash();
        group.store = group.store.crash();
        group.open();
        appender = lead();
    }

    void installFrom(CompactedPartition sender) throws IOException {
        try (SnapshotReader snapshot = sender.machine().snapshot(machine().held())) {
            machine().install(snapshot);
        }
    }

    NavigableMap<Long, String> records() {
        return KeyedLog.read(machine(), machine().logStartOffset());
    }

    Map<String, String> table() {
        return KeyedLog.table(records().values());
    }

    int segmentFiles() throws IOException {
        return group.files.list(DirectGroup.DIRECTORY).size() / 2;
    }
}
