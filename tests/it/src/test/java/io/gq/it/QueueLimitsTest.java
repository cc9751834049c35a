package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.queue.QueueChanges;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A queue's limits hold across six partitions on three brokers. */
@Tag("cluster")
@SharedCluster
class QueueLimitsTest {

    private final AtomicInteger started = new AtomicInteger();
    private final Semaphore finish = new Semaphore(0);

    @Test
    void shouldLimitTheWholeQueueAndApplyChanges(ClusterFixture cluster) throws Exception {
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("limited").create(6, new QueueLimits(0, Rate.of("2/h"), 0, Rate.NONE));
                JobWorker worker = jobs.worker()
                        .concurrency(16)
                        .handle(job -> {
                            started.incrementAndGet();
                            finish.acquire();
                            return null;
                        })
                        .build()) {
            jobs.enqueueAll(IntStream.range(0, 24)
                    .mapToObj(i -> NewJob.ofText("spread" + i, ""))
                    .toList());
            Thread thread = new Thread(worker::run, "jobs");
            thread.start();
            assertStartsStopAt(1);

            client.queues().alter("limited", new QueueChanges().rate(Rate.NONE).runningMax(1));
            finish.release(12);
            assertStartsStopAt(13);
            finish.release(12);
            assertStartsStopAt(24);

            client.queues().alter("limited", new QueueChanges().runningMax(6));
            jobs.enqueueAll(IntStream.range(0, 10)
                    .mapToObj(i -> NewJob.ofText("keyed" + i, "").key("one partition"))
                    .toList());
            assertStartsStopAt(30);

            client.queues().alter("limited", new QueueChanges().runningMax(0));
            assertStartsStopAt(34);
            finish.release(10);
            worker.stop();
            thread.join();
        }
    }

    private void assertStartsStopAt(int jobs) {
        await().during(Duration.ofMillis(500))
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(started).hasValue(jobs));
    }
}
