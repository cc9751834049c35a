package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ParallelTest {
    private static final List<Integer> ITEMS = IntStream.range(0, 200).boxed().toList();
    private static final Executor THREADS = task -> new Thread(task).start();

    private final Queue<Integer> done = new ConcurrentLinkedQueue<>();

    @Test
    void shouldReturnOnlyAfterEveryItemHasRunOnce() throws IOException {
        Parallel.forEach(ITEMS, THREADS, done::add);

        assertThat(done).containsExactlyInAnyOrderElementsOf(ITEMS);
    }

    @Test
    void shouldFinishIfNoHelperEverStarts() throws IOException {
        Parallel.forEach(ITEMS, task -> {}, done::add);

        assertThat(done).containsExactlyElementsOf(ITEMS);
    }

    @Test
    void shouldReportAHelpersFailureAndStartNothingAfterIt() {
        assertThatThrownBy(() -> Parallel.forEach(ITEMS, Runnable::run, item -> {
                    done.add(item);
                    throw new IOException("disk full");
                }))
                .hasMessage("disk full");
        assertThat(done).containsExactly(0);
    }
}
