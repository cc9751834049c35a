package io.gq.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class WorldTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final World world = new World(1, null);
    private final List<String> events = new ArrayList<>();

    @Test
    void shouldRunOtherTasksWhileOneBlocks() {
        Optional<Throwable> failure = world.run(process -> {
            CompletableFuture<String> later = new CompletableFuture<>();
            process.after(Duration.ofHours(1), () -> later.complete("done"));
            process.execute(() -> {
                process.pause(SECOND);
                note("paused");
            });
            note(process.join(later));
        });

        assertThat(failure).isEmpty();
        assertThat(events).containsExactly("paused at 1", "done at 3600");
    }

    @Test
    void shouldUnwindBlockedTasksAndDropTimersOfAKilledProcess() {
        Optional<Throwable> failure = world.run(process -> {
            SimulatedProcess victim = world.start("victim");
            victim.after(SECOND.multipliedBy(2), () -> note("timer"));
            victim.execute(() -> {
                try {
                    victim.pause(SECOND.multipliedBy(2));
                    note("resumed");
                } finally {
                    note("unwound");
                }
            });
            process.pause(SECOND);
            victim.kill();
            process.pause(SECOND.multipliedBy(5));
        });

        assertThat(failure).isEmpty();
        assertThat(events).containsExactly("unwound at 1");
    }

    @Test
    void shouldRunWhatBecameDueDuringAPauseAfterItAndInOrder() {
        Optional<Throwable> failure = world.run(process -> {
            SimulatedProcess victim = world.start("victim");
            victim.after(SECOND.multipliedBy(2), () -> note("second"));
            victim.after(SECOND, () -> note("first"));
            victim.paused(true);
            process.pause(SECOND.multipliedBy(5));
            victim.paused(false);
            process.pause(SECOND);
        });

        assertThat(failure).isEmpty();
        assertThat(events).containsExactly("first at 5", "second at 5");
    }

    @Test
    void shouldFailOnAnExceptionInAnyProcess() {
        Optional<Throwable> failure = world.run(process -> {
            world.start("other").execute(() -> {
                throw new IllegalStateException("broken");
            });
            process.pause(SECOND);
            note("continued");
        });

        assertThat(failure.orElseThrow()).hasMessage("broken");
        assertThat(events).isEmpty();
    }

    @Test
    void shouldFailWhenNothingCanEndAWait() {
        Optional<Throwable> failure = world.run(process -> process.join(new CompletableFuture<>()));

        assertThat(failure.orElseThrow()).hasMessageContaining("Everything is blocked");
    }

    private void note(String event) {
        events.add(event + " at " + world.nowNanos() / SECOND.toNanos());
    }
}
