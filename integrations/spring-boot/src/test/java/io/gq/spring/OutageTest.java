package io.gq.spring;

import static io.gq.spring.Applications.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.gq.junit.GqBroker;
import io.gq.spring.LifecycleTest.Gate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

@Tag("cluster")
@Timeout(180)
@ExtendWith(OutputCaptureExtension.class)
class OutageTest {

    private final List<GqBroker> brokers = new ArrayList<>();
    private final Gate gate = new Gate();

    @AfterEach
    void stopBrokers() {
        brokers.forEach(GqBroker::close);
    }

    /** Starts the brokers together, because each waits for a quorum. */
    private void startCluster(List<String> addresses) {
        List<String> controllers = IntStream.range(0, addresses.size())
                .mapToObj(i -> (i + 1) + "@" + addresses.get(i))
                .toList();
        List<CompletableFuture<GqBroker>> starts = IntStream.range(0, addresses.size())
                .mapToObj(i -> List.of(
                        "groups.shards=1",
                        "raft.election_timeout_min=1s",
                        "raft.election_timeout_max=2s",
                        "raft.controller_election_timeout_min=1s",
                        "raft.controller_election_timeout_max=2s",
                        "node_id=" + (i + 1),
                        "topics.replicas=" + addresses.size(),
                        "controllers=" + String.join(",", controllers),
                        "listeners.grpc.bind=" + addresses.get(i)))
                .map(settings ->
                        CompletableFuture.supplyAsync(() -> GqBroker.start(settings), task -> new Thread(task).start()))
                .toList();
        // One failed start makes the others time out, so report them all.
        assertAll(starts.stream().map(starting -> () -> brokers.add(starting.join())));
    }

    private static void awaitHealth(ApplicationContext context, Status status) {
        HealthIndicator indicator = context.getBean(HealthIndicator.class);
        await().atMost(PATIENCE)
                .until(indicator::health, health -> health.getStatus().equals(status));
    }

    @Test
    void shouldBeDownWithoutAQuorum() {
        List<String> addresses =
                Stream.generate(Applications::unusedAddress).limit(3).toList();
        startCluster(addresses);
        Applications.connectedTo(String.join(",", addresses)).run(context -> {
            context.getBean(JobTemplate.class).enqueue("quick", null);

            brokers.remove(2).close();
            awaitHealth(context, Status.UP);
            brokers.remove(1).close();

            awaitHealth(context, Status.DOWN);
        });
    }

    @Test
    void shouldLogAnOutageAndTheOutcomesThatItLeftUnstored(CapturedOutput log) {
        String address = Applications.unusedAddress();
        startCluster(List.of(address));
        Applications.connectedTo(address).withBean(Gate.class, () -> gate).run(context -> {
            JobTemplate jobs = context.getBean(JobTemplate.class);
            jobs.enqueue(jobs.newJob("quick", null, "stored")).await(String.class, PATIENCE);
            jobs.enqueue(jobs.newJob("interruptible", null, "unstored"));
            gate.started.acquire();

            brokers.remove(0).close();
            try {
                await().atMost(PATIENCE).until(() -> log.getAll().contains("queue is unavailable"));
                assertThat(context.getBean(JobWorkers.class).states()).doesNotContainValue(QueueRunner.RUNNING);
            } finally {
                gate.finish.release();
            }
        });

        assertThat(log)
                .containsOnlyOnce(
                        "outcome was not confirmed, job may run again queue=jobs type=interruptible job=unstored")
                .doesNotContain("job=stored");
    }
}
