package io.gq.simulation.world;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class CarriersTest {

    private final AtomicBoolean released = new AtomicBoolean();

    @AfterEach
    void release() {
        released.set(true);
    }

    @Test
    void shouldReportAnEndlessLoopWithItsStack() {
        assertThatThrownBy(() -> run(Thread::onSpinWait))
                .isInstanceOf(Stuck.class)
                .hasMessage("A task does not return.")
                .hasStackTraceContaining("CarriersTest");
    }

    @Test
    void shouldReportAWaitThatIsNotSimulated() {
        assertThatThrownBy(() -> run(() -> LockSupport.parkNanos(1_000_000_000)))
                .hasMessageContaining("not simulated");
    }

    private void run(Runnable repeated) {
        new Carriers(Duration.ofMillis(200), Thread::new, () -> {
                    while (!released.get()) {
                        repeated.run();
                    }
                    return false;
                })
                .run();
    }
}
