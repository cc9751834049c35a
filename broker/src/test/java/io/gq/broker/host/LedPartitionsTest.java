package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.schedules.CronCalendar;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.record.Compression;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.time.ClockAgreement;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.delay.TimedBatch;
import io.gq.raft.RaftConfig;
import io.gq.testing.ManualScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Duties in a real partition with one voter. The test decides when time passes and when their threads run. */
class LedPartitionsTest {

    private static final NodeId SELF = new NodeId(1);

    @TempDir
    static Path servers;

    private static RaftTrio trio;

    private final TopicId topic = new TopicId(UUID.randomUUID());
    private final ImageHolder images = new ImageHolder(ClusterImage.EMPTY, Runnable::run);
    private final ManualScheduler scheduler = new ManualScheduler();
    private final Queue<Runnable> threads = new ConcurrentLinkedQueue<>();
    private final HostedPartitions hosted = new HostedPartitions();
    private final LedPartitions led = new LedPartitions(
            hosted,
            images,
            scheduler,
            threads::add,
            Runnable::run,
            () -> scheduler.clock().millis() * 1_000_000);
    private final GroupId group = new GroupId(UUID.randomUUID());
    private final List<String> calls = new ArrayList<>();
    private PartitionMachines machines;
    private PartitionHost host;
    private HostedPartition replica;
    private Duties<LeaderDuty> duties;
    private long waitMs = LeaderDuty.NEVER;
    private Runnable work = () -> {};
    private volatile boolean wakesOnCommit;

    @BeforeAll
    static void start() throws IOException {
        trio = new RaftTrio(servers, new GroupId(UUID.randomUUID()), RaftConfig.partitions());
    }

    @AfterAll
    static void stop() {
        trio.close();
    }

    @BeforeEach
    void lead() {
        duties = led.add("recorded", (partition, term) -> new Recorded());
        machines = SoleVoter.machines(servers, images);
        host = SoleVoter.host(trio, SELF, machines, images, hosted, scheduler);
        host.open(publish("-1").group(group).orElseThrow(), SELF).join();
        scheduler.runDue();
        replica = hosted.find(group).orElseThrow();
        await().pollDelay(Duration.ZERO).atMost(RaftTrio.LONG).until(replica::leadsReady);
        append();
        assertThat(calls).as("calls on Raft's threads").isEmpty();
        assertThat(pass(0)).containsExactly("open", "image", "run");
    }

    @Test
    void shouldKeepOneDutyForEachTermAndReplica() {
        PartitionStateMachine machine = (PartitionStateMachine) replica.group().machine();
        long term = replica.leaderTerm();

        machine.follow();
        machine.lead(term + 1);
        assertThat(pass(0)).containsExactly("close", "open", "image", "run");

        machine.follow();
        assertThat(pass(0)).containsExactly("close");
        assertThat(pass(60_000)).isEmpty();

        machine.lead(term + 2);
        assertThat(pass(0)).containsExactly("open", "image", "run");

        HostedPartition reopened = machines.host(images.image().group(group).orElseThrow(), replica.group());
        reopened.serve();
        hosted.add(reopened);
        assertThat(pass(0)).containsExactly("close", "open", "image", "run");

        host.closed(group);
        assertThat(pass(0)).containsExactly("close");
        assertThat(duties.find(group)).isEmpty();
    }

    @Test
    void shouldRunOnlyForEventsDeadlinesAndTheSweep() {
        append();
        assertThat(pass(LedPartitions.SWEEP_INTERVAL.toMillis() - 1)).isEmpty();
        waitMs = 300;
        assertThat(pass(1)).containsExactly("run");

        waitMs = LeaderDuty.NEVER;
        assertThat(pass(299)).isEmpty();
        assertThat(pass(1)).containsExactly("run");

        images.publish(images.image().change(0).build());
        assertThat(pass(0)).as("a change that does not concern the partition").isEmpty();
        publish("1000");
        assertThat(pass(0)).containsExactly("image", "run");
        host.reconfigure(group);
        assertThat(pass(0)).containsExactly("run");

        wakesOnCommit = true;
        append();
        append();
        assertThat(pass(0)).containsExactly("run");

        led.stop();
        assertThat(pass(0)).containsExactly("close");
        publish("2000");
        assertThat(pass(60_000)).isEmpty();
    }

    @Test
    void shouldRunAgainAfterAnEventDuringARunButNeverTwiceAtOnce() {
        List<CompletableFuture<Void>> refreshed = new ArrayList<>();
        work = () -> {
            work = () -> {};
            refreshed.add(duties.refresh(Stream.of(group)));
            runThreads();
            calls.add("returned, refreshed=" + refreshed.get(0).isDone());
        };

        duties.wake(group);

        assertThat(pass(0)).containsExactly("run", "returned, refreshed=false", "run");
        assertThat(refreshed.get(0)).isCompleted();
    }

    @Test
    void shouldRunOtherDutiesWhileOneIsSlowAndRetryOneThatThrows() {
        Duties<LeaderDuty> others = led.add("other", (partition, term) -> nowMs -> {
            calls.add("other");
            return LeaderDuty.NEVER;
        });
        assertThat(pass(0)).containsExactly("other");
        work = () -> {
            work = () -> {};
            others.wake(group);
            runThreads();
            calls.add("throw");
            throw new IllegalStateException("expected by the test");
        };

        duties.wake(group);

        assertThat(pass(0)).containsExactly("run", "other", "throw");
        assertThat(pass(999)).isEmpty();
        assertThat(pass(1)).containsExactly("run");
    }

    @Test
    void shouldWakeTheDeliveryOnlyForARecordThatIsDueEarlier() {
        // At this level a batch needs no indexing, which would be due immediately.
        ((PartitionStateMachine) replica.group().machine()).observe(() -> Feature.DELAYS.level());
        ClockAgreement time = new ClockAgreement(
                scheduler.clock(),
                () -> scheduler.clock().millis() * 1_000_000,
                Set::of,
                node -> Optional.empty(),
                Duration.ofSeconds(1),
                Duration.ZERO);
        LeaderDuty delivery = new DeliveryDuty(replica.deliveries(), time, () -> true);
        assertThat(delivery.run(0)).isEqualTo(LeaderDuty.NEVER);
        append();
        assertThat(delivery.wakesOnCommit()).isFalse();

        appendDelayed(300);
        assertThat(delivery.wakesOnCommit()).isTrue();
        assertThat(delivery.run(0)).isEqualTo(300);
        appendDelayed(400);
        assertThat(delivery.wakesOnCommit()).isFalse();
        appendDelayed(200);
        assertThat(delivery.wakesOnCommit()).isTrue();

        scheduler.advance(Duration.ofMillis(200));
        assertThat(delivery.run(200)).as("the next check of the full disk").isEqualTo(300);
    }

    private void appendDelayed(long delayMs) {
        long nowMs = scheduler.clock().millis();
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 100);
        builder.append(nowMs, null, ByteBuffer.allocate(10), DelayedRecords.until(nowMs + delayMs, List.of()));
        ByteBuffer batch = builder.build();
        replica.appender()
                .append(
                        TimedBatch.of(batch, OptionalLong.of(nowMs), new CronCalendar())
                                .orElseThrow(),
                        batch)
                .join();
    }

    /** Returns the calls that the duties have received since the last time. */
    private List<String> pass(long ms) {
        scheduler.advance(Duration.ofMillis(ms));
        runThreads();
        List<String> received = List.copyOf(calls);
        calls.clear();
        return received;
    }

    private void runThreads() {
        for (Runnable task = threads.poll(); task != null; task = threads.poll()) {
            task.run();
        }
    }

    private ClusterImage publish(String retentionMs) {
        images.publish(images.image()
                .change(0)
                .featureLevel(Feature.LEVEL_KNOWN)
                .topic(new TopicImage(
                        topic,
                        "t",
                        0,
                        Map.of("retention_ms", retentionMs),
                        List.of(new PartitionImage(0, group, List.of(trio.peer(SELF))))))
                .build());
        return images.image();
    }

    private void append() {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 100);
        batch.append(1, null, ByteBuffer.allocate(10), List.of());
        replica.appender().append(batch.build()).join();
    }

    private final class Recorded implements LeaderDuty {

        Recorded() {
            calls.add("open");
        }

        @Override
        public void onImage(ClusterImage image) {
            calls.add("image");
        }

        @Override
        public long run(long nowMs) {
            calls.add("run");
            work.run();
            return waitMs == NEVER ? NEVER : nowMs + waitMs;
        }

        @Override
        public boolean wakesOnCommit() {
            return wakesOnCommit;
        }

        @Override
        public void close() {
            calls.add("close");
        }
    }
}
