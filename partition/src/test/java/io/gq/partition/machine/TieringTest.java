package io.gq.partition.machine;

import static io.gq.partition.machine.TieredPartition.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.replication.SnapshotReader;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.log.CompactionProposer;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.leader.tier.TierLeader;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.log.SegmentInfo;
import io.gq.partition.log.TimestampOffset;
import io.gq.partition.tier.Extent;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the leader of a tiered partition uploads, evicts and deletes. */
class TieringTest {

    private final TieredPartition log = new TieredPartition();

    @Test
    void shouldUploadFullExtentsEarlyAndTheRestWhenItIsDueForEviction() {
        log.append(3);
        log.run();
        assertThat(log.store.names()).isEmpty();

        log.append(27);
        log.run();
        TierStatus early = log.machine().tierStatus();
        assertThat(log.extents()).hasSize(2).allMatch(extent -> extent.batchBytes() <= TieredPartition.EXTENT_BYTES);
        assertThat(early.localStartOffset()).isZero();
        assertThat(early.pendingBytes()).isPositive();

        long bytes = log.machine().bytes();
        log.age();
        assertThat(log.machine().tierStatus()).isEqualTo(new TierStatus(60, 60, bytes, 0));
        assertThat(log.machine().logStartOffset()).isZero();
        log.assertStoreEqualsCatalogue();
    }

    @Test
    void shouldFreeTheDiskAndStillServeEveryRecordAfterARestart() throws IOException {
        log.append(100);
        log.age();
        log.append(2);
        log.purge();
        log.restart();

        assertThat(log.machine().bytes()).isLessThan(1_000);
        assertThat(log.machine().localStartOffset()).isEqualTo(200);
        assertThat(log.consume()).isEqualTo(values(0, 204));
    }

    @Test
    void shouldEvictBySize() throws IOException {
        log.configure(config -> config.localRetention(new RetentionPolicy(RetentionPolicy.UNLIMITED, 2_000)));
        log.append(200);

        log.run();
        log.purge();

        assertThat(log.machine().bytes()).isBetween(2_000L, 2_700L);
        assertThat(log.consume()).isEqualTo(values(0, 400));
    }

    @Test
    void shouldEvictEarlyWhenADiskFillsUp() throws IOException {
        log.extentBytes = 2_000;
        log.leadNextTerm();
        log.append(30);

        log.disks = TierLeader.Disks.NEARLY_FULL;
        log.run();
        assertThat(log.machine().localStartOffset()).isEqualTo(60);
        log.append(1);
        log.run();
        assertThat(log.machine().tierStatus().uploadedEndOffset())
                .as("no object for each batch")
                .isEqualTo(60);

        log.disks = TierLeader.Disks.FULL;
        log.run();
        log.purge();
        assertThat(log.machine().bytes()).isZero();
    }

    @Test
    void shouldKeepRecordsDuringAnOutageAndCatchUpAfterwards() {
        log.failStore(true);
        log.append(50);
        log.age();
        log.append(1);

        assertThat(log.leader.failure()).startsWith("An upload failed").contains("the store is down");
        assertThat(log.machine().localStartOffset()).isZero();
        assertThat(log.consume()).isEqualTo(values(0, 102));

        log.failStore(false);
        log.age();
        assertThat(log.leader.failure()).isEmpty();
        assertThat(log.machine().localStartOffset()).isEqualTo(102);
        log.assertStoreEqualsCatalogue();
    }

    @Test
    void shouldKeepExtentsReadableAfterTieringIsTurnedOff() {
        log.append(20);
        log.age();
        log.configure(config -> config.localRetention(null));
        log.append(50);
        log.disks = TierLeader.Disks.FULL;
        log.age();

        assertThat(log.machine().tierStatus().uploadedEndOffset()).isEqualTo(40);
        assertThat(log.machine().localStartOffset()).isEqualTo(40);
        assertThat(log.consume()).isEqualTo(values(0, 140));
    }

    @Test
    void shouldDeleteObjectsOnlyAfterTheDeletionDelay() {
        log.append(50);
        log.age();
        List<Extent> before = log.extents();
        log.trim(before.get(1).endOffset() + 1);

        log.pass(TieredPartition.DELETION_DELAY.minusSeconds(1));
        assertThat(log.extents()).isEqualTo(before);
        assertThat(log.machine().tierStatus().remoteBytes())
                .isEqualTo(before.stream().skip(2).mapToLong(Extent::batchBytes).sum());

        log.pass(Duration.ofSeconds(1));
        assertThat(log.extents()).isEqualTo(before.subList(2, before.size()));
        log.assertStoreEqualsCatalogue();
    }

    @Test
    void shouldKeepADeletionInsideAnExtentAfterLaterUploadsAndARestart() throws IOException {
        log.append(20);
        log.age();
        log.trim(7);
        log.append(20);
        log.age();
        log.purge();
        log.restart();

        assertThat(log.consume()).isEqualTo(values(7, 80));
        assertThatThrownBy(() -> log.machine().read(6, 1))
                .hasFieldOrPropertyWithValue("code", ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(log.loading(() -> log.machine().offsetForTimestamp(0))).contains(new TimestampOffset(7, 70));
    }

    @Test
    void shouldResumeUploadsInsideTheBatchThatHoldsTheLogStart() {
        log.append(5);
        log.age();
        log.append(10);
        log.trim(15);
        assertThat(log.machine().tierStatus().remoteBytes()).isZero();

        log.age();

        assertThat(log.machine().localStartOffset()).isEqualTo(30);
        assertThat(log.consume()).isEqualTo(values(15, 30));
    }

    @Test
    void shouldCountEachRecordOnceForRetentionBySize() {
        log.append(50);
        log.age();
        log.append(50);
        log.run();
        long total = log.machine().retainedParts().stream()
                .mapToLong(SegmentInfo::bytes)
                .sum();
        assertThat(total).isEqualTo(log.machine().bytes());

        log.configure(config -> config.retention(new RetentionPolicy(RetentionPolicy.UNLIMITED, total - 2_500)));
        var unused = new RetentionProposer(new LeaderContext(log.machine(), log.group, log.clock), 0)
                .run(new ClusterClocks(1).agreement(1), offset -> {});

        assertThat(log.machine().logStartOffset())
                .isEqualTo(log.extents().get(1).endOffset());
    }

    @Test
    void shouldGiveANewReplicaOnlyTheLocalTail() throws IOException {
        log.append(200);
        log.age();
        log.append(3);
        log.purge();
        TieredPartition replica = new TieredPartition(new DirectGroup(), log.clock, log.store);
        log.failStore(true);

        try (SnapshotReader snapshot = log.machine().snapshot(replica.machine().held())) {
            replica.machine().install(snapshot);
        }

        log.failStore(false);
        assertThat(replica.machine().stateDigest()).isEqualTo(log.machine().stateDigest());
        assertThat(replica.machine().bytes()).isLessThan(300);
        assertThat(replica.consume()).isEqualTo(values(0, 406));
    }

    @Test
    void shouldNeverHaveBothExtentsAndACompactedPart() {
        CompactionProposer compaction =
                new CompactionProposer(new LeaderContext(log.machine(), log.group, log.clock), 0);
        log.append(20);
        compaction.compactTo(10).join();
        log.age();
        assertThat(log.store.names()).isEmpty();
        assertThat(log.leader.failure()).contains("compacted records below offset 10");

        log.trim(10);
        log.age();
        assertThat(log.machine().localStartOffset()).isEqualTo(40);
        assertThat(compaction.compactTo(40).join().error()).isEqualTo(ErrorCode.INVALID_CONFIG);
    }

    @Test
    void shouldEvictTheSameOnEveryReplicaWhileDelaysAreBeingLoaded() throws IOException {
        DelayedPartition source = new DelayedPartition(Feature.LEVEL_KNOWN);
        for (int i = 0; i < 30; i++) {
            source.send(DelayedPartition.delayed("first", 1_000), DelayedPartition.delayed("second", 2_000));
        }
        LoadedPartition target = new LoadedPartition(log.group, log.clock);
        target.copyRecords(source.group.machine);
        log.run();
        target.put(0, LoadedPartition.rowsOf(source.group), false).join();
        log.purge();
        log.restart();

        log.disks = TierLeader.Disks.FULL;
        log.run();

        assertThat(log.machine().localStartOffset()).isEqualTo(60);
    }

    @Test
    void shouldKnowWithoutTheStoreThatATermCoversAllUploads() {
        log.append(5);
        int term = (int) log.group.term;
        log.leadNextTerm();
        log.age();

        assertThat(log.machine().knownEndOfTerm(term)).isEqualTo(10);
        assertThat(log.machine().knownEndOfTerm(term - 1)).isZero();
    }

    @Test
    void shouldEvictWhileLoadingAndKeepTheCatalogueWhenRowsAreDiscarded() throws IOException {
        DirectQueue source = new DirectQueue(Feature.LEVEL_KNOWN);
        source.append(60, 2);
        LoadedPartition target = new LoadedPartition(log.group, log.clock);
        target.copyRecords(source.group.machine);
        target.put(0, LoadedPartition.rowsOf(source.group).subList(0, 1), false).join();
        assertThat(log.machine().loadState().partial()).isTrue();

        log.run();
        log.purge();
        log.restart();
        List<Extent> extents = log.extents();
        long localStart = log.machine().localStartOffset();
        log.group.tables.discardLoaded();

        assertThat(localStart).isGreaterThan(80);
        assertThat(log.extents()).isEqualTo(extents);
        assertThat(log.consume()).hasSize(120);
    }
}
