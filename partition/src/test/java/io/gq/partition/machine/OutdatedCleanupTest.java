package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.replication.Outcome;
import io.gq.core.time.ClockAgreement;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.CompactionPolicy;
import io.gq.partition.machine.config.ConfigBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Trims and compactions that were planned under settings which have changed since. */
class OutdatedCleanupTest {

    private final CompactedPartition log = new CompactedPartition();

    @BeforeEach
    void fill() {
        log.fill(40);
    }

    @Test
    void shouldRejectTheCleanupOfALeaderWithOlderSettings() {
        logVersion(log, 9);

        assertThat(trimUnder(log, 8).error()).isEqualTo(ErrorCode.NOT_READY);
        assertThat(compactUnder(8).error()).isEqualTo(ErrorCode.NOT_READY);
        assertThat(log.machine().logStartOffset()).isZero();
        assertThat(log.machine().cleanTo()).isZero();

        assertThat(compactUnder(9).accepted()).isTrue();
        assertThat(trimUnder(log, 9).accepted()).isTrue();
        assertThat(log.machine().logStartOffset()).isPositive();
        assertThat(log.machine().cleanTo()).isPositive();
    }

    @Test
    void shouldStillDeleteRecordsOnRequest() {
        logVersion(log, 9);

        assertThat(retention(log).deleteRecords(3).join().accepted()).isTrue();
        assertThat(log.machine().loggedConfigVersion()).isEqualTo(9);
    }

    @Test
    void shouldKeepTheVersionInCheckpointsSnapshotsAndDigests() throws IOException {
        logVersion(log, 8);
        String before = log.group.tables.digest();
        logVersion(log, 9);
        assertThat(log.group.tables.digest()).isNotEqualTo(before);

        log.machine().checkpoint();
        log.crash();
        CompactedPartition copy = new CompactedPartition();
        copy.installFrom(log);

        assertThat(log.machine().loggedConfigVersion()).isEqualTo(9);
        assertThat(copy.machine().loggedConfigVersion()).isEqualTo(9);
        assertThat(copy.machine().tablesDigest()).isEqualTo(log.machine().tablesDigest());
    }

    @Test
    void shouldNotRestoreTheVersionOfAnotherCluster() throws IOException {
        logVersion(log, 9);
        LoadedPartition restored = new LoadedPartition();

        restored.restore(log.group);

        assertThat(restored.machine().loadState().complete()).isTrue();
        assertThat(restored.machine().loggedConfigVersion()).isZero();
    }

    @Test
    void shouldLogNoVersionBeforeTheUpgradeIsFinalized() {
        log.machine().observe(() -> Feature.METADATA_VERSIONS.level() - 1);
        int entries = log.group.log.size();

        logVersion(log, 9);
        assertThat(log.group.log).hasSize(entries);

        assertThat(compactUnder(9).accepted()).isTrue();
        assertThat(trimUnder(log, 9).accepted()).isTrue();
        assertThat(log.machine().loggedConfigVersion()).isZero();
    }

    @Test
    void shouldKeepTheBytesOfVersionedCommands() throws Exception {
        assertBytes(
                new PartitionCommand.Trim(1, 2, 3, false, 4),
                "0146" + "0000000000000001" + "0000000000000002" + "0000000000000003" + "00" + "0000000000000004");
        assertBytes(
                new PartitionCommand.Compact(1, 2, 4),
                "0147" + "0000000000000001" + "0000000000000002" + "0000000000000004");
    }

    private static void assertBytes(PartitionCommand command, String hex) throws Exception {
        assertThat(CommandCodec.encode(command))
                .isEqualTo(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
        assertThat(CommandCodec.decode(CommandCodec.encodePadded(command, 100))).isEqualTo(command);
    }

    private static void logVersion(CompactedPartition partition, long version) {
        partition.machine().reconfigure(partition.group.config, version);
        retention(partition).logConfigVersion();
    }

    private static Outcome trimUnder(CompactedPartition partition, long version) {
        partition
                .machine()
                .reconfigure(
                        new ConfigBuilder(partition.group.config)
                                .retention(new RetentionPolicy(RetentionPolicy.UNLIMITED, 1))
                                .build(),
                        version);
        ClockAgreement time = new ClockAgreement(
                partition.clock, () -> 0, Set::of, node -> Optional.empty(), Duration.ofSeconds(1), Duration.ZERO);
        return retention(partition).run(time, offset -> {}).orElseThrow().join();
    }

    private Outcome compactUnder(long version) {
        log.machine()
                .reconfigure(
                        new ConfigBuilder(log.group.config)
                                .compaction(new CompactionPolicy(OptionalLong.empty(), 0, Long.MAX_VALUE, 0))
                                .build(),
                        version);
        return log.proposer()
                .run(OptionalLong.empty(), offset -> {})
                .orElseThrow()
                .join();
    }

    private static RetentionProposer retention(CompactedPartition partition) {
        return new RetentionProposer(new LeaderContext(partition.machine(), partition.group, partition.clock), 0);
    }
}
