package org.apache.ratis.server.impl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class SerialStepTest {

    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final List<String> steps = new ArrayList<>();

    private static SerialStep serial(Executor pool, Runnable step) {
        return new SerialStep(pool, step, pool, () -> false);
    }

    @Test
    void shouldTakeTheShortStepInTheRoundAndTheRestInThePool() {
        Queue<Runnable> round = new ArrayDeque<>();
        SerialStep serial = new SerialStep(pool::add, () -> steps.add("step"), round::add, () -> {
            steps.add("short");
            return steps.size() == 1;
        });

        serial.wakeSoon();
        round.remove().run();
        assertThat(pool).isEmpty();

        serial.wakeSoon();
        round.remove().run();
        serial.wakeSoon();
        assertThat(round).as("the step is not over").isEmpty();
        pool.remove().run();
        assertThat(steps).containsExactly("short", "short", "step");
    }

    @Test
    void shouldRunOnceHoweverOftenItIsWokenBefore() {
        SerialStep serial = serial(pool::add, () -> steps.add("step"));
        serial.wake();
        serial.wake();
        assertThat(pool).hasSize(1);
        pool.remove().run();
        assertThat(steps).hasSize(1);
        serial.wake();
        assertThat(pool).hasSize(1);
    }

    @Test
    void shouldRunOnceMoreWhereItIsWokenWhileItRuns() {
        SerialStep[] serial = new SerialStep[1];
        serial[0] = serial(pool::add, () -> {
            steps.add("step");
            if (steps.size() == 1) {
                serial[0].wake();
            }
        });
        serial[0].wake();
        pool.remove().run();
        assertThat(steps).hasSize(2);
        assertThat(pool).isEmpty();
    }

    @Test
    void shouldFollowTheTaskThatWokeItInTheSameThread() {
        SerialStep serial = serial(pool::add, () -> steps.add("step"));
        SerialStep.runWithFollowing(() -> {
            serial.wakeSoon();
            serial.wakeSoon();
            steps.add("task");
        });
        assertThat(steps).containsExactly("task", "step");
        assertThat(pool).isEmpty();
        serial.wakeSoon(); // in no task
        assertThat(pool).hasSize(1);
    }

    @Test
    void shouldNotKeepWhatFollowsWaitingForOneStepMore() {
        SerialStep applying = serial(pool::add, () -> steps.add("apply"));
        SerialStep[] leading = new SerialStep[1];
        leading[0] = serial(pool::add, () -> {
            steps.add("commit");
            if (steps.size() == 1) {
                applying.wakeSoon();
                leading[0].wake();
            } else {
                assertThat(pool).as("the other step is anybody's").hasSize(1);
            }
        });
        leading[0].wake();
        SerialStep.runWithFollowing(pool.remove());
        assertThat(steps).containsExactly("commit", "commit");
        pool.remove().run();
        assertThat(steps).endsWith("apply");
    }

    @Test
    void shouldLetNoStepThatFollowsWaitForAnother() {
        SerialStep first = serial(pool::add, () -> steps.add("first"));
        SerialStep second = serial(pool::add, () -> {
            steps.add("second");
            assertThat(pool).as("the other step").hasSize(1);
        });
        SerialStep.runWithFollowing(() -> {
            first.wakeSoon();
            second.wakeSoon();
        });
        assertThat(steps).containsExactly("second");
        pool.remove().run();
        assertThat(steps).containsExactly("second", "first");
    }

    /** As who closes a group does from one of its own steps. */
    @Test
    void shouldLetTheTaskWaitForAStepThatItLeftForLater() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            CountDownLatch taken = new CountDownLatch(1);
            SerialStep serial = serial(threads, taken::countDown);
            threads.submit(() -> SerialStep.runWithFollowing(() -> {
                        serial.wakeSoon();
                        serial.wake();
                        try {
                            assertThat(taken.await(20, TimeUnit.SECONDS)).isTrue();
                        } catch (InterruptedException e) {
                            throw new AssertionError(e);
                        }
                    }))
                    .get();
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void shouldMissNoWakeUpAndNeverRunTwiceAtOnce() throws Exception {
        int wakers = 4;
        int wakes = 20_000;
        AtomicInteger wanted = new AtomicInteger();
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        AtomicInteger seen = new AtomicInteger();
        ExecutorService threads = Executors.newCachedThreadPool();
        SerialStep serial = serial(threads, () -> {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            seen.set(wanted.get());
            running.decrementAndGet();
        });
        CountDownLatch done = new CountDownLatch(wakers);
        for (int i = 0; i < wakers; i++) {
            threads.execute(() -> {
                for (int j = 0; j < wakes; j++) {
                    wanted.incrementAndGet();
                    serial.wake();
                }
                done.countDown();
            });
        }
        done.await();
        threads.shutdown();
        assertThat(threads.awaitTermination(20, TimeUnit.SECONDS)).isTrue();
        assertThat(seen).hasValue(wakers * wakes);
        assertThat(most).hasValue(1);
    }
}
