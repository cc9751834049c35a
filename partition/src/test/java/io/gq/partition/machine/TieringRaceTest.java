package io.gq.partition.machine;

import static io.gq.partition.machine.TieredPartition.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.tier.TierLeader;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.tier.TierCommand;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentName;
import io.gq.testing.MemoryObjectStore;
import io.gq.testing.MemoryObjectStore.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** No object is deleted while a catalogue has it, and none is left for good that no catalogue has. */
class TieringRaceTest {

    private final TieredPartition log = new TieredPartition();

    private interface Event {
        void happen() throws IOException;
    }

    private void once(Operation wanted, boolean before, Event event) {
        AtomicBoolean due = new AtomicBoolean(true);
        log.store.intercept(new MemoryObjectStore.Interceptor() {
            @Override
            public void before(Operation operation, String name) throws IOException {
                if (before && operation == wanted && due.getAndSet(false)) {
                    event.happen();
                }
            }

            @Override
            public void after(Operation operation, String name) throws IOException {
                if (!before && operation == wanted && due.getAndSet(false)) {
                    event.happen();
                }
            }
        });
    }

    private void assertIntact(long end) {
        log.assertStoreEqualsCatalogue();
        assertThat(log.machine().localStartOffset()).isEqualTo(end);
        assertThat(log.consume()).isEqualTo(values(log.machine().logStartOffset(), end));
    }

    @Test
    void shouldSweepWhatADeposedLeaderHasUploaded() {
        log.append(20);
        once(Operation.PUT, true, log.group::follow);
        log.run();
        assertThat(log.store.names()).hasSize(1);
        assertThat(log.extents()).isEmpty();

        log.leadNextTerm();
        log.age();
        log.pass(TieredPartition.DELETION_DELAY);

        assertIntact(40);
    }

    @Test
    void shouldSweepAnUploadThatArrivesAfterTheFirstSweep() throws IOException {
        log.append(20);
        log.leadNextTerm();
        log.age();
        log.pass(TieredPartition.DELETION_DELAY);
        log.store.put(
                TieredPartition.TOPIC.value() + "/0/" + new ExtentName(0, log.group.term - 1, 7),
                ByteBuffer.allocate(9));

        log.pass(Duration.ofDays(1));

        assertIntact(40);
    }

    @Test
    void shouldRejectAnExtentFromAnEarlierTermOfTheSameLeader() {
        log.append(20);
        TierLeader former = log.leader;
        once(Operation.PUT, false, log::leadNextTerm);

        former.run(log.clock.millis(), OptionalLong.empty(), TierLeader.Disks.ROOMY);

        assertThat(log.group.proposed).last().isInstanceOf(PartitionCommand.Tier.class);
        assertThat(log.extents()).isEmpty();
        assertThat(log.store.names()).isEmpty();
    }

    @Test
    void shouldNotSweepTheUploadsOfItsOwnOrALaterTerm() throws IOException {
        String prefix = TieredPartition.TOPIC.value() + "/0/";
        List<String> names = List.of(
                prefix + new ExtentName(0, log.group.term, 1),
                prefix + new ExtentName(0, log.group.term + 1, 1),
                prefix + "notes.txt");
        for (String name : names) {
            log.store.put(name, ByteBuffer.allocate(9));
        }

        log.pass(TieredPartition.DELETION_DELAY);

        assertThat(log.store.names()).containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void shouldNotSweepFromAReplicaThatWasDeletedDuringTheListing() {
        log.append(20);
        log.age();
        log.leadNextTerm();
        Set<String> names = Set.copyOf(log.store.names());
        log.run();
        log.clock.advance(TieredPartition.DELETION_DELAY);
        once(Operation.LIST, true, () -> {
            log.group.follow();
            log.group.tables.rows().deleteRange(new byte[0], new byte[] {(byte) 0xff});
        });

        log.run();

        assertThat(log.store.names()).isEqualTo(names).isNotEmpty();
    }

    @Test
    void shouldKeepAnObjectWhoseProposalWasCommittedWithoutAResponse() {
        log.append(20);
        log.group.loseNextAnswer = ErrorCode.OUTCOME_UNKNOWN;
        log.run();
        log.group.applyNext();
        Extent first = log.extents().get(0);

        log.age();

        assertThat(log.extents()).startsWith(first);
        assertIntact(40);
    }

    @Test
    void shouldProposeAnObjectAgainWhoseProposalWasLost() {
        log.append(20);
        log.group.refuseNext = ErrorCode.OUTCOME_UNKNOWN;
        log.run();
        Set<String> uploaded = Set.copyOf(log.store.names());

        log.age();

        assertThat(log.store.names()).containsAll(uploaded);
        assertIntact(40);
    }

    @Test
    void shouldDeleteAnObjectWhoseUploadLostItsResponse() {
        log.append(20);
        once(Operation.PUT, false, () -> {
            throw new IOException("timed out");
        });

        log.age();

        assertIntact(40);
    }

    @Test
    void shouldDeleteAnExtentThatRetentionPassesDuringItsUpload() {
        log.append(30);
        once(Operation.PUT, false, () -> log.trim(50));

        log.age();

        assertThat(log.extents()).extracting(Extent::firstOffset).containsExactly(50L);
        assertIntact(60);
    }

    @Test
    void shouldFinishADeletionThatAnEarlierLeaderHasNotLogged() {
        log.append(20);
        log.age();
        log.trim(40);
        once(Operation.DELETE, false, log.group::follow);
        log.pass(TieredPartition.DELETION_DELAY);
        assertThat(log.extents()).isNotEmpty();

        log.restart();
        log.pass(TieredPartition.DELETION_DELAY);

        assertThat(log.extents()).isEmpty();
        assertIntact(40);
    }

    @Test
    void shouldApplyNoEvictionOrDeletionBeyondItsLimit() {
        log.append(30);
        log.run();
        List<Extent> extents = log.extents();
        LeaderContext leader = LeaderContext.untimed(log.machine(), log.group);

        for (TierCommand command :
                List.of(new TierCommand.Evict(Long.MAX_VALUE), new TierCommand.Deleted(Long.MAX_VALUE))) {
            leader.propose(timeMs -> new PartitionCommand.Tier(timeMs, command)).join();
        }

        assertThat(log.extents()).isEqualTo(extents);
        assertThat(log.machine().localStartOffset()).isEqualTo(extents.get(1).endOffset());
        assertThat(log.consume()).isEqualTo(values(0, 60));
    }

    @Test
    void shouldReportOutOfRangeIfRetentionDeletesAnObjectDuringItsLoad() {
        log.append(20);
        log.age();
        once(Operation.GET, true, () -> {
            log.trim(40);
            log.pass(TieredPartition.DELETION_DELAY);
        });

        assertThatThrownBy(() -> log.loading(() -> log.machine().read(0, 1)))
                .hasFieldOrPropertyWithValue("code", ErrorCode.OFFSET_OUT_OF_RANGE);
    }
}
