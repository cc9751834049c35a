package io.gq.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.internal.LoopThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SenderLoopTest {
    private final LoopThread thread = new LoopThread(Thread::new);
    private final SenderLoop loop = new SenderLoop(thread);

    @Test
    void shouldBorrowTheCallerOnlyForALimitedNumberOfTasks() {
        List<Thread> runners = new ArrayList<>();

        loop.executeHere(() ->
                IntStream.range(0, 100).forEach(i -> loop.execute(() -> runners.add(Thread.currentThread()))));
        loop.close();

        assertThat(runners)
                .hasSize(100)
                .filteredOn(Thread.currentThread()::equals)
                .hasSize(SenderLoop.TASKS_PER_CALL_MAX - 1);
    }

    @Test
    void shouldRunOneTaskAtATimeInTheOrderOfEachCaller() {
        List<Integer> ran = new ArrayList<>();

        List<CompletableFuture<Void>> callers = IntStream.range(0, 4)
                .mapToObj(caller -> CompletableFuture.runAsync(
                        () -> IntStream.range(0, 5_000).forEach(i -> loop.executeHere(() -> ran.add(4 * i + caller))),
                        task -> new Thread(task).start()))
                .toList();
        callers.forEach(CompletableFuture::join);
        loop.close();

        for (int caller = 0; caller < 4; caller++) {
            int wanted = caller;
            assertThat(ran.stream().filter(number -> number % 4 == wanted).toList())
                    .hasSize(5_000)
                    .isSorted();
        }
    }

    @Test
    void shouldRunItsTasksBeforeAnInterruptedThreadClosesIt() {
        List<Integer> ran = new ArrayList<>();
        IntStream.range(0, 5_000).forEach(i -> loop.execute(() -> ran.add(i)));

        Thread.currentThread().interrupt();
        loop.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(ran).hasSize(5_000);
    }

    @Test
    void shouldNotRunATimerThatIsCancelledAfterItBecameDue() {
        List<String> ran = new ArrayList<>();

        loop.executeHere(() -> {
            var timer = loop.after(Duration.ZERO, () -> ran.add("timer"));
            CompletableFuture.runAsync(() -> {}, thread).join();
            timer.cancel();
            throw new IllegalStateException("expected by a test");
        });
        loop.execute(() -> ran.add("next"));
        loop.close();
        loop.executeHere(() -> ran.add("closed"));

        assertThat(ran).containsExactly("next");
    }
}
