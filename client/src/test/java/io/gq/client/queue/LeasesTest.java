package io.gq.client.queue;

import static io.gq.client.fake.FakeLeases.record;
import static io.gq.proto.v1.SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE;
import static io.gq.proto.v1.SettlementKind.SETTLEMENT_KIND_EXTEND;
import static io.gq.proto.v1.SettlementKind.SETTLEMENT_KIND_RELEASE;
import static io.gq.proto.v1.SettlementKind.SETTLEMENT_KIND_RETRY;
import static io.gq.proto.v1.SettlementKind.SETTLEMENT_KIND_START;
import static io.gq.proto.v1.SettlementKind.SETTLEMENT_KIND_UNRECEIVED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.BrokerAddress;
import io.gq.client.ClientConfig;
import io.gq.client.GqException;
import io.gq.client.fake.FakeCluster;
import io.gq.client.fake.FakeLeases;
import io.gq.client.internal.ClientRuntime;
import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.Isolation;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.SettlementKind;
import io.gq.proto.v1.WorkRequest;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Leases and settlements against a scripted broker. The client's clock moves only when a test advances it. */
@Timeout(60)
class LeasesTest {

    private static final Duration LONG = Duration.ofSeconds(30);

    private final FakeCluster cluster = FakeCluster.start(1);
    private final FakeLeases broker = cluster.leases();
    private final AtomicLong nanos = new AtomicLong(1);
    private final ClientRuntime runtime = new ClientRuntime(
            ClientConfig.of(BrokerAddress.parseList(cluster.bootstrap())),
            new ClientRuntime.Outside(
                    InstantSource.system(),
                    nanos::get,
                    new Random(1),
                    name -> task -> new Thread(task, name),
                    LockSupport::parkNanos));
    private final QueueConsumer.Builder builder = new QueueConsumer.Builder(runtime, "work");
    private final BlockingQueue<Long> started = new LinkedBlockingQueue<>();
    private final Map<Long, CountDownLatch> gates = new ConcurrentHashMap<>();
    private final List<Thread> threads = new ArrayList<>();

    @BeforeEach
    void createQueue() {
        cluster.createTopic("work", 1);
        runtime.metadata().topic("work", LONG).join();
        new Queues(runtime)
                .create(NewQueue.builder("work")
                        .jobs(true)
                        .lease(Duration.ofHours(1))
                        .build());
    }

    @AfterEach
    void close() throws InterruptedException {
        broker.loseSettleResponses();
        for (Thread thread : threads) {
            thread.interrupt();
            thread.join();
        }
        runtime.close();
        cluster.close();
    }

    private void run(int concurrency, QueueHandler handler) {
        QueueConsumer worker = builder.concurrency(concurrency).build();
        Thread thread = new Thread(() -> worker.run(handler));
        threads.add(thread);
        thread.start();
    }

    /** Runs handlers that block until the test opens their gates. */
    private void run(int concurrency) {
        run(concurrency, record -> {
            started.add(record.record().offset());
            gate(record.record().offset()).await();
        });
    }

    private CountDownLatch gate(long offset) {
        return gates.computeIfAbsent(offset, key -> new CountDownLatch(1));
    }

    private void advance(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    private void awaitSettled(SettlementKind kind, Long... offsets) {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(broker.offsets(kind)).containsSubsequence(offsets));
    }

    @Test
    void shouldDisclaimALeaseWhoseResponseWasLost() throws Exception {
        broker.loseNextLeaseResponse();
        broker.offer(record(0));
        run(1);
        awaitSettled(SETTLEMENT_KIND_UNRECEIVED, 0L);
        assertThat(broker.settlements(SETTLEMENT_KIND_UNRECEIVED).get(0).getToken())
                .isEqualTo(broker.requests().get(0).getCall());

        broker.offer(record(1));
        assertThat(started.take()).isEqualTo(1);
    }

    @Test
    void shouldDisclaimWhatABrokenStreamDidNotDeliverAndGrantItsCreditAgain() throws Exception {
        broker.acceptStreams();
        broker.offer(record(0).setToken(7));
        run(2);
        assertThat(started.take()).isZero();

        broker.breakStream();

        awaitSettled(SettlementKind.SETTLEMENT_KIND_UNRECEIVED_AFTER, 7L);
        assertThat(broker.settlements(SettlementKind.SETTLEMENT_KIND_UNRECEIVED_AFTER)
                        .get(0)
                        .getToken())
                .isEqualTo(broker.streamed().get(0).getOpen().getCall());
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(broker.streamed())
                        .filteredOn(request ->
                                request.hasOpen() && request.getCredit().getLimit() > 0)
                        .hasSize(2));
        assertThat(broker.requests()).as("lease calls").isEmpty();
    }

    @Test
    void shouldWithdrawItsCreditWhenTheBufferIsFull() {
        broker.acceptStreams();
        broker.offer(LongStream.range(0, 8).mapToObj(FakeLeases::record).toArray(LeasedRecords.Builder[]::new));
        builder.prefetch(10);
        run(1);

        await().atMost(LONG)
                .untilAsserted(() -> assertThat(broker.streamed())
                        .filteredOn(WorkRequest::hasCredit)
                        .extracting(request -> request.getCredit().getLimit())
                        .containsExactly(10L, 8L));
    }

    @Test
    void shouldNotSendCreditForEachRecordOfAWorkerThatKeepsUp() {
        broker.acceptStreams();
        QueueConsumer worker = builder.build();
        for (int i = 0; i < 100; i++) {
            broker.offer(record(i));
            assertThat(worker.poll(LONG, 1)).hasSize(1);
        }

        assertThat(broker.streamed()).filteredOn(WorkRequest::hasCredit).hasSizeLessThan(50);
    }

    @Test
    void shouldDeferAcknowledgementsOnlyWhileTheApplicationIgnoresTheirResults() {
        broker.acceptStreams();
        QueueConsumer worker = builder.build();
        for (int i = 0; i < 6; i++) {
            broker.offer(record(i));
            CompletableFuture<Void> ignored =
                    worker.acknowledge(worker.poll(LONG, 1).get(0));
            await().pollInterval(Duration.ofMillis(5)).atMost(LONG).until(ignored::isDone);
        }
        for (int i = 6; i < 8; i++) {
            broker.offer(record(i));
            QueueRecord record = worker.poll(LONG, 1).get(0);
            CompletableFuture<Void> observer;
            synchronized (broker) { // the response waits until the observer is attached
                observer = worker.acknowledge(record).thenRun(() -> {});
            }
            observer.join();
        }

        assertThat(broker.streamed())
                .filteredOn(request -> request.getSettlementsCount() > 0)
                .extracting(WorkRequest::getDeferrable)
                .containsExactly(false, false, false, false, true, true, true, false);
    }

    @Test
    void shouldRepeatASettlementWhileTheLeaseLasts() {
        broker.offer(record(0), record(1));
        QueueConsumer worker = builder.build();
        List<QueueRecord> records = worker.poll(LONG, 2);

        broker.loseSettleResponses(SETTLEMENT_KIND_ACKNOWLEDGE);
        CompletableFuture<Void> first = worker.acknowledge(records.get(0));
        awaitSettled(SETTLEMENT_KIND_ACKNOWLEDGE, 0L, 0L);
        assertThat(first).isNotDone();
        broker.loseSettleResponses();
        assertThat(first).succeedsWithin(LONG);

        broker.loseSettleResponses(SETTLEMENT_KIND_ACKNOWLEDGE);
        CompletableFuture<Void> second = worker.acknowledge(records.get(1));
        advance(Duration.ofHours(2));
        assertThatThrownBy(second::join).hasCauseInstanceOf(GqException.class);
    }

    @Test
    void shouldFailOnlyTheLostOffsetsOfARange() {
        broker.offer(record(0), record(1), record(2));
        broker.revoke(1);
        QueueConsumer worker = builder.build();
        List<QueueRecord> records = worker.poll(LONG, 3);
        // On the loop, so that all three share a request.
        List<CompletableFuture<Void>> results = CompletableFuture.supplyAsync(
                        () -> records.stream().map(worker::acknowledge).toList(), runtime.loop())
                .join();

        assertThat(results.get(0)).succeedsWithin(LONG);
        assertThatThrownBy(results.get(1)::join).hasMessageContaining("LEASE_LOST");
        assertThat(results.get(2)).succeedsWithin(LONG);
        assertThat(broker.settlements(SETTLEMENT_KIND_ACKNOWLEDGE)).hasSize(1);
    }

    @Test
    void shouldNotStartAJobThatWasCancelledInTheBuffer() throws Exception {
        broker.offer(record(0), record(1), record(2));
        run(1);
        assertThat(started.take()).isZero();
        advance(Duration.ofMillis(1));
        broker.revoke(1);
        gate(0).countDown();
        assertThat(started.take()).isEqualTo(2);
    }

    @Test
    void shouldNotStartARecordWhoseLeaseExpiredInTransit() throws Exception {
        run(1);
        await().atMost(LONG).until(() -> !broker.requests().isEmpty());
        advance(Duration.ofHours(2));
        broker.revoke(0);
        broker.offer(record(0), record(1));
        assertThat(started.take()).isEqualTo(1);
    }

    @Test
    void shouldNotConfirmVeryShortJobsOneByOne() {
        broker.offer(LongStream.range(0, 200).mapToObj(FakeLeases::record).toArray(LeasedRecords.Builder[]::new));
        run(1, record -> advance(Duration.ofMillis(1)));
        awaitSettled(SETTLEMENT_KIND_ACKNOWLEDGE, 199L);
        assertThat(broker.offsets(SETTLEMENT_KIND_EXTEND)).hasSizeLessThan(20);
    }

    @Test
    void shouldStartTheHighestPriorityAndReleaseTheRestAfterASecond() throws Exception {
        broker.offer(record(0), record(1, Map.of(BrokerHeaders.PRIORITY, "9")));
        run(1);
        assertThat(started.take()).isEqualTo(1);
        advance(Duration.ofSeconds(1));
        awaitSettled(SETTLEMENT_KIND_RELEASE, 0L);
    }

    @Test
    void shouldHoldNothingExtraWithoutPrefetch() {
        builder.prefetch(0).types(List.of("mail"));
        broker.offer(record(0), record(1));
        run(1);
        awaitSettled(SETTLEMENT_KIND_RELEASE, 1L);
        assertThat(broker.requests()).singleElement().satisfies(request -> {
            assertThat(request.getRecordsMax()).isOne();
            assertThat(request.getTypesList()).containsExactly("mail");
            assertThat(request.getConfirmsStart()).isTrue();
        });
    }

    @Test
    void shouldDeliverToRareNonBlockingPolls() {
        QueueConsumer worker = builder.build();
        broker.offer(record(0), record(1));
        assertThat(worker.poll(LONG, 1)).hasSize(1);
        advance(Duration.ofSeconds(2));
        awaitSettled(SETTLEMENT_KIND_RELEASE, 1L);
        assertThat(worker.poll(Duration.ZERO, 1)).isEmpty();

        broker.offer(record(1).setLeaseMs(60_000));
        await().atMost(LONG).until(() -> {
            advance(Duration.ofSeconds(5));
            return broker.offsets(SETTLEMENT_KIND_EXTEND).contains(1L);
        });
        assertThat(worker.poll(Duration.ZERO, 1)).hasSize(1);
    }

    @Test
    void shouldRenewByTheDurationOfEachLease() throws Exception {
        broker.offer(record(0).setLeaseMs(600));
        run(1);
        assertThat(started.take()).isZero();
        advance(Duration.ofMillis(200));
        awaitSettled(SETTLEMENT_KIND_EXTEND, 0L);
        assertThat(broker.settlements(SETTLEMENT_KIND_EXTEND).get(0).getDelayMs())
                .isEqualTo(600);
    }

    @Test
    void shouldRunOneSuspectAtATimeAndOnlyAfterConfirmations() throws Exception {
        broker.loseSettleResponses(SETTLEMENT_KIND_START);
        broker.offer(
                record(0).setIsolation(Isolation.ISOLATION_SUSPECT),
                record(1).setIsolation(Isolation.ISOLATION_SUSPECT),
                record(2));
        run(4);
        assertThat(started.take()).isEqualTo(2);
        awaitSettled(SETTLEMENT_KIND_START, 0L, 0L);
        assertThat(started).isEmpty();

        broker.loseSettleResponses(SETTLEMENT_KIND_ACKNOWLEDGE);
        assertThat(started.take()).isZero();
        gate(0).countDown();
        awaitSettled(SETTLEMENT_KIND_ACKNOWLEDGE, 0L, 0L);
        assertThat(broker.offsets(SETTLEMENT_KIND_START)).containsOnly(0L);

        broker.loseSettleResponses();
        assertThat(started.take()).isEqualTo(1);
    }

    @Test
    void shouldRunNothingBesideAnExclusiveSuspect() throws Exception {
        broker.offer(record(0));
        run(4);
        assertThat(started.take()).isZero();
        broker.offer(record(1).setIsolation(Isolation.ISOLATION_EXCLUSIVE), record(2));
        await().atMost(LONG).until(() -> {
            advance(Duration.ofSeconds(1));
            return broker.offsets(SETTLEMENT_KIND_RELEASE).contains(2L);
        });
        assertThat(started).isEmpty();
        assertThat(broker.offsets(SETTLEMENT_KIND_START)).isEmpty();

        gate(0).countDown();
        assertThat(started.take()).isEqualTo(1);
        broker.offer(record(3));
        assertThat(started.poll(200, TimeUnit.MILLISECONDS)).isNull();
        gate(1).countDown();
        assertThat(started.take()).isEqualTo(3);
    }

    @Test
    void shouldFailOnlyTheAttemptOnAnErrorAndKeepTheEndOfItsCause() {
        broker.offer(record(0), record(1));
        run(1, record -> {
            if (record.record().offset() == 0) {
                throw new AssertionError("x".repeat(5_000), new IOException("disk full"));
            }
        });
        awaitSettled(SETTLEMENT_KIND_ACKNOWLEDGE, 1L);
        assertThat(broker.settlements(SETTLEMENT_KIND_RETRY).get(0).getCause())
                .hasSize(4_000)
                .startsWith("java.lang.AssertionError")
                .endsWith("disk full");
    }
}
