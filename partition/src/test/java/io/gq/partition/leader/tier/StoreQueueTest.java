package io.gq.partition.leader.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.testing.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StoreQueueTest {

    private final ManualScheduler scheduler = new ManualScheduler();
    private final AtomicLong rate = new AtomicLong(100);
    private final AtomicInteger started = new AtomicInteger();

    private void queue(Executor threads, int tasks) {
        StoreQueue queue =
                new StoreQueue(threads, scheduler, () -> scheduler.clock().millis() * 1_000_000, rate::get);
        for (int i = 0; i < tasks; i++) {
            queue.execute(() -> {
                started.incrementAndGet();
                queue.charge(1_000);
            });
        }
    }

    @Test
    void shouldRunTwoTasksAtATime() {
        List<Runnable> threads = new ArrayList<>();

        queue(threads::add, 10);

        assertThat(threads).hasSize(2);
    }

    @Test
    void shouldPaceTasksByTheirBytesUntilTheLimitIsRemoved() {
        queue(Runnable::run, 10);

        scheduler.advance(Duration.ofSeconds(25));
        assertThat(started).hasValue(3);

        rate.set(0);
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(started).hasValue(10);
    }
}
