package io.gq.core.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class BatchesTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<List<String>> handled = new ArrayList<>();
    private final Batches<String> batches = new Batches<>(tasks::add, this::handle);

    private void handle(Collection<String> batch) {
        handled.add(List.copyOf(batch));
        if (batch.contains("fails")) {
            batches.add("meanwhile");
            assertThat(tasks).as("one batch at a time").isEmpty();
            throw new IllegalStateException("expected by a test");
        }
    }

    @Test
    void shouldHandleABurstInOneTask() {
        List.of("b", "a", "b").forEach(batches::add);
        tasks.remove().run();
        batches.add("b");
        tasks.remove().run();

        assertThat(handled).containsExactly(List.of("b", "a"), List.of("b"));
        assertThat(tasks).isEmpty();
    }

    @Test
    void shouldContinueAfterAFailure() {
        batches.add("fails");
        assertThatThrownBy(tasks.remove()::run).isInstanceOf(IllegalStateException.class);
        tasks.remove().run();

        assertThat(handled).endsWith(List.of("meanwhile"));
    }
}
