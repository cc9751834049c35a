package io.gq.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class GroupPoolTest {
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final GroupPool pool = new GroupPool(2, task -> {
        Thread thread = new Thread(task);
        threads.add(thread);
        return thread;
    });

    @AfterEach
    void shouldEndItsThreadsWhenShutDown() {
        pool.shutdown();
        assertThatThrownBy(() -> pool.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        await().until(() -> threads.stream().noneMatch(Thread::isAlive));
    }

    @Test
    void shouldRunTasksThatWaitForTasksTheySubmit() {
        assertThat(depth(40)).isEqualTo(40);
    }

    private int depth(int left) {
        return left == 0
                ? 0
                : CompletableFuture.supplyAsync(() -> 1 + depth(left - 1), pool).join();
    }

    @Test
    void shouldReplaceWorkersThatComputeOrWaitInNativeCode() throws IOException {
        Pipe pipe = Pipe.open();
        AtomicBoolean done = new AtomicBoolean();
        try (Pipe.SourceChannel source = pipe.source();
                Pipe.SinkChannel unused = pipe.sink()) {
            for (int i = 0; i < 2; i++) {
                pool.execute(() -> {
                    while (!done.get()) {
                        Thread.onSpinWait();
                    }
                });
            }
            for (int i = 0; i < 2; i++) {
                pool.execute(() -> readUntilClosed(source));
            }

            CompletableFuture.runAsync(() -> done.set(true), pool).join();
        }
        assertThat(threads).as("the monitor and five workers").hasSizeGreaterThanOrEqualTo(6);
    }

    private static void readUntilClosed(Pipe.SourceChannel source) {
        try {
            source.read(ByteBuffer.allocate(1));
        } catch (IOException e) {
            // the test has ended
        }
    }

    @Test
    void shouldRunEveryTaskOnceAlthoughSomeThrow() {
        AtomicInteger ran = new AtomicInteger();
        for (int i = 0; i < 100_000; i++) {
            boolean fails = i % 50_000 == 0;
            pool.execute(() -> {
                ran.incrementAndGet();
                if (fails) {
                    throw new IllegalStateException("expected by a test");
                }
            });
        }
        await().until(() -> ran.get() == 100_000);
    }

    @Test
    void shouldNotExceedALimitWhileTasksBlock() {
        Executor limited = new LimitedExecutor(pool, 3);
        CompletableFuture<Void> disk = new CompletableFuture<>();
        AtomicInteger started = new AtomicInteger();
        for (int i = 0; i < 50; i++) {
            limited.execute(() -> {
                started.incrementAndGet();
                disk.join();
            });
        }
        await().until(() -> started.get() >= 3);
        CompletableFuture.runAsync(() -> {}, pool).join(); // behind everything that was passed to the pool
        assertThat(started).hasValue(3);

        disk.complete(null);
        await().until(() -> started.get() == 50);
    }
}
