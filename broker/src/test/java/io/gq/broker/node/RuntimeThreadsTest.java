package io.gq.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

class RuntimeThreadsTest {

    @Test
    void shouldNotPassOnThePriorityOfTheThreadThatGrowsAPool() throws ExecutionException, InterruptedException {
        try (RuntimeThreads threads = new RuntimeThreads(1, 1, 1)) {
            Callable<Integer> priority = () -> Thread.currentThread().getPriority();
            Callable<Integer> read = () -> threads.reads().submit(priority).get();

            assertThat(threads.transfers().submit(read).get()).isEqualTo(Thread.NORM_PRIORITY);
            assertThat(threads.elections().submit(read).get()).isEqualTo(Thread.NORM_PRIORITY);
        }
    }
}
