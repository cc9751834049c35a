package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.partition.leader.append.AppendCompanion;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.Linger;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.testing.ManualClock;
import io.gq.testing.ManualScheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LingerTest {
    private static final int BULK = 20_000;
    private static final Duration COMMIT = Duration.ofMillis(4);
    private static final Duration MAX = Duration.ofMillis(10);

    private final DirectGroup group = new DirectGroup();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<CompletableFuture<?>> appends = new ArrayList<>();
    private final PartitionAppender appender = new PartitionAppender(
            group.machine,
            group,
            AppenderConfig.DEFAULT,
            scheduler.clock(),
            new Linger.Settings(
                    () -> MAX,
                    () -> Duration.between(ManualClock.START, scheduler.clock().instant())
                            .toNanos(),
                    scheduler),
            PartitionMetrics.NONE);

    @BeforeEach
    void lead() {
        group.machine.observe(() -> Feature.LEVEL_KNOWN);
        group.lead();
        group.applyAtOnce = false;
    }

    @Test
    void shouldPutAProducersWholeWindowIntoOneEntry() {
        send(5, BULK);
        commitAfter(COMMIT);
        send(1, BULK);
        commitAfter(COMMIT);
        send(5, BULK);

        assertThat(batchesPerEntry()).containsExactly(1, 5, 5);
    }

    @Test
    void shouldWaitNoLongerThanTwiceTheLastCommit() {
        assertWaits(COMMIT, COMMIT.multipliedBy(2));
    }

    @Test
    void shouldWaitNoLongerThanTheSetting() {
        assertWaits(Duration.ofSeconds(1), MAX);
    }

    private void assertWaits(Duration commit, Duration wait) {
        send(5, BULK);
        commitAfter(commit);
        scheduler.advance(wait.minusMillis(1));
        assertThat(batchesPerEntry()).containsExactly(1);

        scheduler.advance(Duration.ofMillis(1));
        assertThat(batchesPerEntry()).containsExactly(1, 4);
    }

    @Test
    void shouldNotDelayATransactionsMarker() {
        send(2, BULK);
        appends.add(appender.appendMarker(7, 1, true));
        send(3, BULK);
        commitAfter(COMMIT);

        assertThat(batchesPerEntry()).containsExactly(1, 5);
    }

    @Test
    void shouldNotDelayThePartitionOfAQueue() {
        appender.accompany(new AppendCompanion() {
            @Override
            public @Nullable Attachment attach(Tail tail) {
                return null;
            }

            @Override
            public void afterAppend() {}
        });
        send(5, BULK);
        commitAfter(COMMIT);

        assertThat(batchesPerEntry()).containsExactly(1, 4);
    }

    @Test
    void shouldNotDelaySmallRecords() {
        send(5, 1_000);
        commitAfter(COMMIT);

        assertThat(batchesPerEntry()).containsExactly(1, 4);
    }

    @Test
    void shouldNotDelayAProducerWithOneBatchInFlight() {
        send(1, 5 * BULK);
        commitAfter(COMMIT);
        send(1, 5 * BULK);

        assertThat(batchesPerEntry()).containsExactly(1, 1);
    }

    @Test
    void shouldNotDelayAnEntryThatIsLargeEnough() {
        send(3, 200_000);
        commitAfter(COMMIT);
        send(1, 200_000);
        commitAfter(COMMIT);
        send(1, AppenderConfig.DEFAULT.entryBytesMin());

        assertThat(batchesPerEntry()).containsExactly(1, 3, 1);
    }

    @Test
    void shouldRejectLingeringBatchesWhenTheLeadershipEnds() {
        send(5, BULK);
        commitAfter(COMMIT);

        group.follow();
        scheduler.advance(MAX);

        assertThat(batchesPerEntry()).containsExactly(1);
        assertThat(appends.subList(1, 5)).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    private void send(int batches, int bytes) {
        for (int i = 0; i < batches; i++) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 100);
            builder.append(1, null, ByteBuffer.allocate(bytes), List.of());
            appends.add(appender.append(builder.build()));
        }
    }

    private void commitAfter(Duration duration) {
        scheduler.advance(duration);
        group.applyNext();
    }

    private List<Integer> batchesPerEntry() {
        return group.proposed.stream()
                .map(command -> ((PartitionCommand.Append) command).batches().size())
                .toList();
    }
}
