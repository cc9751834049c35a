package io.gq.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.testing.Seeds;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class RoundLoopTest {

    private static final String LOOP = "gq-raft-io";
    private static final String POOL = "gq-raft-groups";
    private static final String STANDBY = "gq-raft-standby";

    private final SystemIoThreads threads =
            new SystemIoThreads(1, name -> task -> new Thread(task, name), name -> task -> new Thread(task, name));
    private final EventLoop loop = threads.loop(0);
    private final Semaphore blocker = new Semaphore(0);

    @AfterEach
    void close() {
        blocker.release(10);
        threads.close();
    }

    /** Retries, because on a busy machine the standby thread may take a pause for a blocked step. */
    @Test
    void shouldRunStepsThenTheirOutputThenTheLastStepsOnOneThread() {
        await().untilAsserted(() -> {
            List<String> events = new CopyOnWriteArrayList<>();
            CountDownLatch done = new CountDownLatch(4);
            Consumer<String> note = event -> {
                events.add(event + " " + Thread.currentThread().getName());
                done.countDown();
            };
            loop.execute(() -> threads.inRound(() -> {
                threads.afterRound(() -> {
                    note.accept("sync");
                    threads.inRound(() -> note.accept("respond"));
                });
                loop.execute(() -> note.accept("flush"));
                threads.inRound(() -> note.accept("append"));
            }));
            done.await();
            assertThat(events).containsExactly("append " + LOOP, "flush " + LOOP, "sync " + LOOP, "respond " + LOOP);
        });
    }

    @Test
    void shouldRunStepsOfOtherThreadsInThePool() {
        assertThat(threadOf(threads::inRound)).isEqualTo(POOL);
        assertThat(threadOf(threads::afterRound)).isEqualTo(POOL);
    }

    /** Retries for the same reason. */
    @Test
    void shouldReturnAStepToTheLoopThatAskedForIt() {
        try (SystemIoThreads several = new SystemIoThreads(
                4, name -> task -> new Thread(task, name), name -> task -> new Thread(task, name))) {
            await().untilAsserted(() -> {
                CompletableFuture<Thread> asked = new CompletableFuture<>();
                CompletableFuture<Thread> ran = new CompletableFuture<>();
                several.loop(2).execute(() -> {
                    asked.complete(Thread.currentThread());
                    Executor home = several.callersRounds();
                    several.loop(0).execute(() -> home.execute(() -> ran.complete(Thread.currentThread())));
                });
                assertThat(ran.get()).isSameAs(asked.get());
            });
        }
    }

    @Test
    void shouldKeepServingWhileAStepBlocksAndTakeTheLoopBackAfterwards() {
        await().until(this::tryToBlockTheLoop);

        assertThat(threadOf(loop::execute)).isEqualTo(STANDBY);
        assertThat(threadOf(task -> loop.execute(() -> threads.inRound(task)))).isEqualTo(POOL);
        assertThat(threadOf(
                        task -> loop.schedule(task, 1, TimeUnit.MILLISECONDS).isDone()))
                .isEqualTo(STANDBY);

        blocker.release();
        await().until(() -> threadOf(task -> loop.execute(() -> threads.inRound(task))), LOOP::equals);
    }

    /** Retries, because the pool runs the steps if a busy machine pauses the loop. */
    @Test
    void shouldRunItsTasksBetweenManyStepsThatAreEachShort() {
        await().untilAsserted(() -> {
            CompletableFuture<Integer> stepsBeforeTask = new CompletableFuture<>();
            AtomicInteger steps = new AtomicInteger();
            loop.execute(() -> {
                threads.inRound(() -> loop.execute(() -> stepsBeforeTask.complete(steps.get())));
                for (int i = 0; i < 200; i++) {
                    threads.inRound(() -> {
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
                        steps.incrementAndGet();
                    });
                }
            });

            assertThat(stepsBeforeTask.join()).isLessThan(100);
        });
    }

    @Test
    void shouldLetAStepWaitForALaterOne() {
        String thread = threadOf(task -> loop.execute(() -> threads.inRound(() -> {
            threads.inRound(blocker::release);
            blocker.acquireUninterruptibly();
            task.run();
        })));

        assertThat(thread).isIn(LOOP, POOL);
    }

    @Test
    void shouldRunStepsElsewhereWhileTheLoopItselfWaitsForThem() {
        String thread = threadOf(task -> loop.execute(() -> {
            threads.inRound(() -> {
                task.run();
                blocker.release();
            });
            blocker.acquireUninterruptibly();
        }));

        assertThat(thread).isEqualTo(POOL);
    }

    @Test
    void shouldLoseNoStepAndHaveOneOwnerThroughTakeovers() throws InterruptedException {
        Seeds seeds = Seeds.of(1);
        int steps = 3_000;
        CountDownLatch done = new CountDownLatch(steps);
        AtomicInteger owners = new AtomicInteger();
        AtomicInteger violations = new AtomicInteger();
        Runnable task = () -> {
            if (owners.incrementAndGet() > 1 || !loop.inEventLoop()) {
                violations.incrementAndGet();
            }
            LockSupport.parkNanos(10_000);
            owners.decrementAndGet();
            done.countDown();
        };
        for (int i = 0; i < steps; i++) {
            long blockMs = seeds.oneIn(100) ? seeds.between(0, (int) (3 * RoundLoop.TICK_MS)) : 0;
            Consumer<Runnable> executor = seeds.oneIn(2) ? threads::inRound : threads::afterRound;
            loop.execute(() -> executor.accept(() -> {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(blockMs));
                loop.execute(task);
            }));
            LockSupport.parkNanos(300_000);
        }

        done.await();
        assertThat(violations).hasValue(0);
    }

    /** Returns false if the step ran in the pool, as it does when a busy machine pauses the loop. */
    private boolean tryToBlockTheLoop() {
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        loop.execute(() -> threads.afterRound(() -> {
            boolean onLoop = Thread.currentThread().getName().equals(LOOP);
            blocked.complete(onLoop);
            if (onLoop) {
                blocker.acquireUninterruptibly();
            }
        }));
        return blocked.join();
    }

    private static String threadOf(Consumer<Runnable> executor) {
        CompletableFuture<String> name = new CompletableFuture<>();
        executor.accept(() -> name.complete(Thread.currentThread().getName()));
        return name.orTimeout(30, TimeUnit.SECONDS).join();
    }
}
