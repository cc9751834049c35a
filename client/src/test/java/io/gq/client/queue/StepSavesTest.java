package io.gq.client.queue;

import static io.gq.proto.v1.SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.BrokerAddress;
import io.gq.client.ClientConfig;
import io.gq.client.fake.FakeCluster;
import io.gq.client.fake.FakeLeases;
import io.gq.client.fake.FakeSteps;
import io.gq.client.internal.ClientRuntime;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import io.gq.proto.v1.Settlement;
import io.grpc.Status;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How settlements travel in the requests of steps. */
@Timeout(60)
class StepSavesTest {

    private static final Duration LONG = Duration.ofSeconds(30);

    private final FakeCluster cluster = FakeCluster.start(1);
    private final FakeSteps steps = cluster.steps();
    private final ClientRuntime runtime = new ClientRuntime(
            ClientConfig.of(BrokerAddress.parseList(cluster.bootstrap())),
            new ClientRuntime.Outside(
                    InstantSource.system(),
                    System::nanoTime,
                    new Random(1),
                    name -> task -> new Thread(task, name),
                    TimeUnit.NANOSECONDS::sleep));
    private final List<QueueRecord> records = new ArrayList<>();
    private QueueConsumer consumer;

    @BeforeEach
    void leaseTwoJobs() {
        cluster.featureLevel(5);
        cluster.createTopic("work", 1);
        new Queues(runtime).create(NewQueue.builder("work").jobs(true).build());
        consumer = new QueueConsumer.Builder(runtime, "work").prefetch(2).build();
        cluster.leases().offer(FakeLeases.record(0), FakeLeases.record(1));
        while (records.size() < 2) {
            records.addAll(consumer.poll(LONG, 2));
        }
    }

    @AfterEach
    void close() {
        consumer.close();
        runtime.close();
        cluster.close();
    }

    @Test
    void shouldCarryAnAcknowledgementInTheRequestOfAStep() throws Exception {
        saveOneStep();

        CompletableFuture<Void> acknowledged = saveAndAcknowledgeAtOnce();

        FakeSteps.Call call = steps.next();
        assertThat(call.request().getSettlementsList())
                .extracting(Settlement::getFromOffset)
                .containsExactly(1L);
        assertThat(acknowledged).isNotDone();
        call.complete(sent -> sent);
        assertThat(acknowledged).succeedsWithin(LONG);
        assertThat(cluster.leases().offsets(SETTLEMENT_KIND_ACKNOWLEDGE)).containsExactly(1L);
    }

    @Test
    void shouldReportTheLostLeaseOfACarriedAcknowledgement() throws Exception {
        saveOneStep();
        cluster.leases().revoke(1);

        CompletableFuture<Void> acknowledged = saveAndAcknowledgeAtOnce();

        steps.next().complete(sent -> sent);
        assertThat(acknowledged).failsWithin(LONG).withThrowableThat().withMessageContaining("LEASE_LOST");
    }

    @Test
    void shouldRepeatACarriedAcknowledgementIfItsRequestFails() throws Exception {
        saveOneStep();
        CompletableFuture<Void> acknowledged = saveAndAcknowledgeAtOnce();

        steps.next().fail(Status.UNAVAILABLE);
        steps.next().complete(sent -> sent);

        assertThat(acknowledged).succeedsWithin(LONG);
        assertThat(cluster.leases().offsets(SETTLEMENT_KIND_ACKNOWLEDGE)).containsExactly(1L);
    }

    @Test
    void shouldNotFailAnAcknowledgementWhenTheBrokerLacksSteps() throws Exception {
        CompletableFuture<Void> acknowledged = saveAndAcknowledgeAtOnce();

        steps.next().fail(Status.UNIMPLEMENTED);

        assertThat(acknowledged).succeedsWithin(LONG);
    }

    private void saveOneStep() throws Exception {
        FutureTask<StepRequest.Saved> saved = startSaving("first");
        steps.next().complete(sent -> sent);
        assertThat(saved.get().step().name()).isEqualTo("first");
    }

    /** Stops the client's loop meanwhile, so that both are waiting when it sends the step. */
    private CompletableFuture<Void> saveAndAcknowledgeAtOnce() {
        Semaphore submitted = new Semaphore(0);
        runtime.loop().execute(submitted::acquireUninterruptibly);
        try {
            var unused = startSaving("second");
            return consumer.acknowledge(records.get(1));
        } finally {
            submitted.release();
        }
    }

    private FutureTask<StepRequest.Saved> startSaving(String name) {
        FutureTask<StepRequest.Saved> saved = new FutureTask<>(
                () -> consumer.saveStep(records.get(0), JobStep.Kind.STEP, name, StepValue.NONE, Duration.ZERO, false));
        Thread handler = new Thread(saved, "handler");
        handler.start();
        await().atMost(LONG).until(() -> handler.getState() == Thread.State.TIMED_WAITING);
        return saved;
    }
}
