package io.gq.broker.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.QueueId;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.service.QueueService.Worker;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class WorkerRegistryTest {

    private static final QueueId QUEUE = new QueueId(new UUID(0, 1));

    private long nowNs;
    private final WorkerRegistry registry = new WorkerRegistry(() -> nowNs);

    @Test
    void shouldForgetOnlyWorkersThatNeitherWaitNorHoldLeases() {
        Runnable longPoll = poll("idle");
        poll("idle").run();
        poll("busy").run();
        poll("gone").run();
        assertThat(registry.list(QUEUE, Map.of())).containsOnlyKeys("idle", "busy", "gone");
        assertThat(registry.list(new QueueId(new UUID(0, 2)), Map.of())).isEmpty();

        nowNs += WorkerRegistry.REMEMBERED.toNanos();

        assertThat(registry.list(QUEUE, Map.of("busy", 3L, "earlier", 1L)).values())
                .containsExactly(
                        new Worker("busy", 3, false, WorkerRegistry.REMEMBERED, Set.of("gpu"), Set.of()),
                        new Worker("earlier", 1, false, null, Set.of(), Set.of()),
                        new Worker("idle", 0, true, Duration.ZERO, Set.of("gpu"), Set.of()));
        longPoll.run();
        assertThat(registry.list(QUEUE, Map.of()).get("idle").waiting()).isFalse();
    }

    @Test
    void shouldBoundTheMemoryOfShortLivedWorkers() {
        Runnable unused = poll("idle");
        for (int i = 0; i < 50_000; i++) {
            poll("worker-" + i).run();
        }

        assertThat(registry.list(QUEUE, Map.of())).hasSizeLessThan(20_000).containsKeys("idle", "worker-49999");
    }

    private Runnable poll(String worker) {
        return registry.polling(QUEUE, new LeaseRequest(worker, 0, 1, 1, Set.of("gpu"), Set.of(), false));
    }
}
