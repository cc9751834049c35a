package io.gq.gateway.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.quota.ThrottledException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WriteAdmissionTest {
    private final Queue<Runnable> workers = new ArrayDeque<>();
    private final List<Integer> started = new ArrayList<>();
    private long nanos;
    private final WriteAdmission admission = new WriteAdmission(workers::add, () -> nanos);

    private CompletableFuture<Boolean> write(int number, boolean abandoned) {
        return admission.run(() -> abandoned, () -> completedFuture(started.add(number)));
    }

    private void work() {
        while (!workers.isEmpty()) {
            workers.remove().run();
        }
    }

    private void passMoreThan(Duration time) {
        nanos += time.toNanos() + 1;
    }

    @Test
    void shouldLetOtherWorkOvertakeABacklogThatItStartsInOrder() {
        List<CompletableFuture<Boolean>> writes =
                IntStream.range(0, 1_000).mapToObj(i -> write(i, false)).toList();
        workers.add(() -> assertThat(started).hasSize(WriteAdmission.TURNS_MAX * WriteAdmission.WRITES_PER_TURN));

        work();

        assertThat(writes).allMatch(CompletableFuture::join);
        assertThat(started).hasSize(1_000).isSorted();
    }

    @Test
    void shouldGiveTheShortcutToOneSmallWriteAtATime() {
        Queue<Runnable> shortcut = new ArrayDeque<>();
        IntFunction<CompletableFuture<Boolean>> small =
                number -> admission.runSmall(shortcut::add, () -> false, () -> completedFuture(started.add(number)));

        List<CompletableFuture<Boolean>> writes = List.of(small.apply(1), small.apply(2));
        assertThat(shortcut).hasSize(1);
        shortcut.remove().run();
        assertThat(started).containsExactly(1);
        work();
        assertThat(writes).allMatch(CompletableFuture::join);

        var unused = small.apply(3);
        shortcut.remove().run();
        assertThat(started).containsExactly(1, 2, 3);
        assertThat(workers).isEmpty();
    }

    @Test
    void shouldStartTheNewestFirstWhileTheBacklogIsOld() {
        var unused = write(1, false);
        passMoreThan(WriteAdmission.BACKLOG);
        unused = write(2, false);
        unused = write(3, false);

        work();

        assertThat(started).containsExactly(3, 2, 1);
    }

    @Test
    void shouldBeFullOnlyWhileTheBacklogIsBothLongAndOld() {
        for (int i = 0; i < WriteAdmission.FULL_BACKLOG; i++) {
            var unused = write(i, false);
        }
        assertThat(admission.isFull()).isFalse();

        passMoreThan(WriteAdmission.BACKLOG);
        assertThat(admission.isFull()).isTrue();

        workers.remove().run();
        assertThat(admission.isFull()).isFalse();
    }

    @Test
    void shouldRejectAWriteThatHasWaitedTooLongWithoutRunningIt() {
        CompletableFuture<Boolean> late = write(1, false);
        passMoreThan(WriteAdmission.WAIT_MAX);
        var unused = write(2, false);

        work();

        assertThat(late).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(ThrottledException.class);
        assertThat(started).containsExactly(2);
    }

    @Test
    void shouldDropTheWriteOfAClientThatHasLeftOnlyFromABacklog() {
        var unused = write(1, true);
        passMoreThan(WriteAdmission.BACKLOG);
        unused = write(2, true);

        work();

        assertThat(started).containsExactly(2);
    }

    @Test
    void shouldNotHoldBackOtherWritesForThoseThatWaitOrFail() {
        for (int i = 0; i < 10 * WriteAdmission.TURNS_MAX; i++) {
            var unused = admission.run(() -> false, CompletableFuture::new);
            unused = admission.run(() -> false, () -> {
                throw new IllegalStateException();
            });
            work();
        }

        CompletableFuture<Boolean> last = write(1, false);
        work();

        assertThat(last).isCompleted();
    }

    @Test
    void shouldFailWritesOnceTheWorkersHaveStopped() {
        WriteAdmission stopped = new WriteAdmission(
                task -> {
                    throw new RejectedExecutionException();
                },
                () -> nanos);

        for (int i = 0; i <= WriteAdmission.TURNS_MAX; i++) {
            assertThat(stopped.run(() -> false, () -> completedFuture(true))).isCompletedExceptionally();
        }
    }
}
