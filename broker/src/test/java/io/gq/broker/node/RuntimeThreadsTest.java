package io.gq.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RuntimeThreadsTest {

    @Test
    void shouldSizeItsPoolsByItsEventLoopsOnALargeHost() {
        try (RuntimeThreads threads = new RuntimeThreads(64, 2, 1, 1)) {
            Set<Thread> readers = Stream.generate(
                            () -> CompletableFuture.supplyAsync(Thread::currentThread, threads.reads())
                                    .join())
                    .limit(200)
                    .collect(Collectors.toSet());

            assertThat(readers).hasSize(8);
        }
    }

    @Test
    void shouldNotPassOnThePriorityOfTheThreadThatGrowsAPool() throws ExecutionException, InterruptedException {
        try (RuntimeThreads threads = new RuntimeThreads(1, 1, 1, 1)) {
            Callable<Integer> priority = () -> Thread.currentThread().getPriority();
            Callable<Integer> read = () -> threads.reads().submit(priority).get();

            assertThat(threads.transfers().submit(read).get()).isEqualTo(Thread.NORM_PRIORITY);
            assertThat(threads.elections().submit(read).get()).isEqualTo(Thread.NORM_PRIORITY);
        }
    }
}
