package io.gq.partition.machine;

import static io.gq.partition.machine.TieredPartition.nameOf;
import static io.gq.partition.machine.TieredPartition.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.objects.ArchivedObjectException;
import io.gq.core.replication.Outcome;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.log.SegmentInfo;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.tier.TierCommand;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentName;
import io.gq.testing.ManualClock;
import io.gq.testing.MemoryObjectStore;
import io.gq.testing.MemoryObjectStore.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither an eviction nor a sweep deletes the last copy of a record. */
class LastCopyTest {

    private final TieredPartition log = new TieredPartition();

    enum Damage {
        MISSING,
        CUT,
        EXTENDED,
        ZEROED,
        FLIPPED,
        ARCHIVED
    }

    private Extent uploaded(int index) {
        log.append(40);
        log.run();
        assertThat(log.machine().localStartOffset()).isZero();
        return log.extents().get(index);
    }

    private byte[] damage(Extent extent, Damage damage) throws IOException {
        String name = nameOf(extent);
        byte[] intact = log.store.get(name).orElseThrow();
        switch (damage) {
            case MISSING -> log.store.delete(name);
            case CUT -> log.store.put(name, ByteBuffer.wrap(intact, 0, intact.length - 1));
            case EXTENDED -> log.store.put(name, ByteBuffer.wrap(Arrays.copyOf(intact, intact.length + 1)));
            case ZEROED -> log.store.put(name, ByteBuffer.allocate(intact.length));
            case FLIPPED -> flip(extent, 20);
            case ARCHIVED ->
                log.store.intercept(new MemoryObjectStore.Interceptor() {
                    @Override
                    public void before(Operation operation, String requested) throws IOException {
                        if (operation == Operation.GET && requested.equals(name)) {
                            throw new ArchivedObjectException(name, new IOException("InvalidObjectState"));
                        }
                    }
                });
        }
        return intact;
    }

    private void flip(Extent extent, int position) throws IOException {
        byte[] content = log.store.get(nameOf(extent)).orElseThrow().clone();
        content[position] ^= 1;
        log.store.put(nameOf(extent), ByteBuffer.wrap(content));
    }

    private void settle() {
        for (int step = 0; step < 3; step++) { // each failed step is followed by a pause
            log.age();
        }
    }

    private Outcome propose(TierCommand command) {
        return LeaderContext.untimed(log.machine(), log.group)
                .submit(timeMs -> new PartitionCommand.Tier(timeMs, command), 0)
                .join();
    }

    private void assertEvictedAndIntact() {
        assertThat(log.leader.failure()).isEmpty();
        log.restart();
        assertThat(log.machine().localStartOffset()).isEqualTo(80);
        assertThat(log.consume()).isEqualTo(values(log.machine().logStartOffset(), 80));
    }

    @ParameterizedTest
    @EnumSource(Damage.class)
    void shouldUploadADamagedObjectAgainBeforeEvictingItsRecords(Damage damage) throws IOException {
        damage(uploaded(1), damage);
        long bytes = log.machine().bytes();

        settle();

        assertEvictedAndIntact();
        log.assertStoreEqualsCatalogue();
        assertThat(log.machine().tierStatus().remoteBytes()).isEqualTo(bytes);
    }

    @Test
    void shouldFindAByteThatIsFlippedBetweenTwoEvictionsFromTheSameObject() throws IOException {
        log.append(5);
        log.machine().appendTimes().note(10, log.clock.millis(), 0);
        log.clock.advance(TieredPartition.LOCAL_RETENTION.multipliedBy(2));
        log.append(35);
        log.run();
        Extent extent = log.extents().get(0);
        assertThat(log.machine().localStartOffset()).isEqualTo(10).isLessThan(extent.endOffset());
        flip(extent, extent.batchBytes() - 1);

        settle();

        assertEvictedAndIntact();
        assertThat(log.extents())
                .as("the replaced part of the object is no longer checked")
                .allMatch(kept ->
                        log.machine().tiers().objects().damageAnywhere(kept).isEmpty());
    }

    @Test
    void shouldConfirmEachObjectWithOneRequestForItsFooterAndOneForItsRecords() {
        uploaded(0);
        List<String> read = new ArrayList<>();
        log.store.intercept(new MemoryObjectStore.Interceptor() {
            @Override
            public void before(Operation operation, String name) {
                if (operation == Operation.GET) {
                    read.add(name);
                }
            }
        });

        settle();

        assertThat(log.machine().localStartOffset()).isEqualTo(80);
        assertThat(read).hasSize(2 * log.extents().size());
    }

    @Test
    void shouldNameAnArchivedObjectAsUnusableInsteadOfWaiting() throws IOException {
        Extent extent = uploaded(0);
        settle();
        damage(extent, Damage.ARCHIVED);

        assertThatThrownBy(log::consume)
                .hasFieldOrPropertyWithValue("code", ErrorCode.STORAGE_ERROR)
                .hasMessageContaining(nameOf(extent) + " is archived");
    }

    @Test
    void shouldSaveTheLocalEndOfAnObjectAndReadItsStartOnceItIsRestored() throws IOException {
        Extent extent = uploaded(0);
        long bytes = log.machine().bytes();
        propose(new TierCommand.Evict(10));
        byte[] intact = damage(extent, Damage.MISSING);

        settle();

        assertThat(log.machine().localStartOffset()).isEqualTo(80);
        assertThat(log.loading(() -> log.machine().read(10, 1)).nextOffset()).isEqualTo(12);
        assertThatThrownBy(log::consume).hasMessageContaining(nameOf(extent) + " is missing");
        assertThat(log.machine().tierStatus().remoteBytes()).isEqualTo(bytes);
        assertThat(log.machine().retainedParts().stream()
                        .mapToLong(SegmentInfo::bytes)
                        .sum())
                .as("retention by size counts each record once")
                .isEqualTo(bytes);

        log.store.put(nameOf(extent), ByteBuffer.wrap(intact));
        assertEvictedAndIntact();
        log.pass(TieredPartition.DELETION_DELAY);
        log.assertStoreEqualsCatalogue();
    }

    @Test
    void shouldRepairAnObjectWhoseStartRetentionHasDeleted() throws IOException {
        Extent extent = uploaded(0);
        log.trim(11);
        damage(extent, Damage.MISSING);

        settle();
        log.pass(TieredPartition.DELETION_DELAY);

        assertEvictedAndIntact();
        log.assertStoreEqualsCatalogue();
    }

    @Test
    void shouldRepairWhatAVerificationFindsInTheMiddleOfAnObject() throws IOException {
        Extent extent = uploaded(0);
        flip(extent, 20);

        assertThat(log.machine().tiers().suspect(extent)).isTrue();
        log.run();

        assertThat(log.extents()).doesNotContain(extent);
        settle();
        assertEvictedAndIntact();
    }

    @Test
    void shouldRepairTheMiddleOfAnObjectThatOnlyAnEarlierLeaderSuspected() throws IOException {
        Extent extent = uploaded(0);
        flip(extent, 20);
        log.machine().tiers().suspect(extent);
        log.restart();

        settle();

        assertThat(log.extents()).doesNotContain(extent);
        assertEvictedAndIntact();
    }

    @Test
    void shouldRepairWhatASweepFindsWithoutAnEviction() throws IOException {
        damage(uploaded(1), Damage.MISSING);
        log.configure(config -> config.localRetention(null));

        log.pass(TieredPartition.DELETION_DELAY);

        log.assertStoreEqualsCatalogue();
    }

    @Test
    void shouldFinishARepairWhoseResponseWasLostAndRejectItOnceItIsSuperseded() throws IOException {
        Extent first = uploaded(0);
        damage(first, Damage.MISSING);
        log.machine().tiers().suspect(first);
        log.group.loseNextAnswer = ErrorCode.OUTCOME_UNKNOWN;
        log.run();
        log.group.applyNext();
        Extent second = log.extents().get(0);
        damage(second, Damage.MISSING);

        settle();

        assertThat(second).isNotEqualTo(first);
        assertThat(propose(new TierCommand.Replaced(first.name(), second)).error())
                .isEqualTo(ErrorCode.NOT_READY);
        assertEvictedAndIntact();
        log.assertStoreEqualsCatalogue();
    }

    @Test
    void shouldKeepTheRecordsOfAMissingObjectUntilTheUpgradeIsFinalized() throws IOException {
        Extent extent = uploaded(1);
        damage(extent, Damage.MISSING);
        log.machine().observe(() -> Feature.MARKER_RENEWAL.level() - 1);

        settle();

        assertThat(log.machine().localStartOffset()).isEqualTo(extent.firstOffset());
        assertThat(log.leader.failure()).contains(nameOf(extent) + " is missing", "finalize-upgrade");
        assertThat(log.consume()).isEqualTo(values(0, 80));

        log.machine().observe(() -> Feature.LEVEL_KNOWN);
        settle();
        assertEvictedAndIntact();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEvictNothingThatIsUploadedWhileTheStoreIsDownOrNotCurrent(boolean down) {
        uploaded(0);
        log.failStore(down);
        log.claim.lost = !down;

        settle();

        assertThat(log.machine().localStartOffset()).isZero();
        assertThat(log.leader.failure()).contains(down ? "the store is down" : "the marker is outdated");
    }

    /** A replica of the same partition that stopped after that many of its batches. */
    private TieredPartition copyWith(int batches) {
        log.append(100);
        settle();
        TieredPartition copy = new TieredPartition(new DirectGroup(), new ManualClock(), log.store);
        copy.configure(config -> config.localRetention(null));
        copy.append(batches);
        copy.leadNextTerm();
        return copy;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30, 100, 150})
    void shouldNotSweepTheObjectsOfALaterStateOfThePartition(int batches) {
        TieredPartition copy = copyWith(batches);
        Set<String> names = log.store.names();

        copy.pass(TieredPartition.DELETION_DELAY);
        copy.pass(Duration.ofDays(2));

        assertThat(log.store.names()).isEqualTo(names);
        assertThat(copy.leader.failure()).contains("later state of this partition", "adopt-store");
    }

    @Test
    void shouldSweepThemOnceTheStoreIsAdoptedButStopAtLaterOnes() {
        TieredPartition copy = copyWith(30);
        copy.pass(TieredPartition.DELETION_DELAY);

        copy.claim.adoptedMs = 1;
        copy.run();
        assertThat(log.store.names())
                .as("they were written after that adoption")
                .isNotEmpty();

        copy.claim.adoptedMs = Long.MAX_VALUE;
        copy.run();
        assertThat(log.store.names()).isEmpty();
        assertThat(copy.leader.failure()).isEmpty();
    }

    @Test
    void shouldSweepTheRemainsOfAnEarlierLeadersRepair() throws IOException {
        uploaded(0);
        propose(new TierCommand.Evict(10));
        log.store.put(
                TieredPartition.TOPIC.value() + "/0/" + new ExtentName(10, log.group.term, 7), ByteBuffer.allocate(9));
        log.leadNextTerm();

        log.pass(TieredPartition.DELETION_DELAY);

        log.assertStoreEqualsCatalogue();
    }
}
