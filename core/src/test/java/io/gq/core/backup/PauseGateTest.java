package io.gq.core.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PauseGateTest {

    private final PauseGate gate = new PauseGate();

    @Test
    void shouldDrainStepsInFlightAndHoldBackNewOnes() {
        CompletableFuture<String> inFlight = new CompletableFuture<>();
        CompletableFuture<String> early = gate.run(() -> inFlight);

        CompletableFuture<Void> drained = gate.pause(topic -> false);
        CompletableFuture<String> late = gate.run(() -> CompletableFuture.completedFuture("late"));
        assertThat(drained).isNotDone();
        inFlight.complete("early");

        assertThat(early).isCompletedWithValue("early");
        assertThat(drained).isCompleted();
        assertThat(late).isNotDone();
        gate.resume();
        assertThat(late).isCompletedWithValue("late");
        assertThat(gate.isPaused()).isFalse();
    }

    @Test
    void shouldNotWaitForAStepThatThrew() {
        CompletableFuture<Void> failed = gate.run(() -> {
            throw new IllegalStateException("broken");
        });

        assertThat(failed).isCompletedExceptionally();
        assertThat(gate.pause(topic -> false)).isCompleted();
    }

    @Test
    void shouldKeepWaitingForAStepWhoseCallerCancelled() {
        gate.run(CompletableFuture::new).cancel(false);

        assertThat(gate.pause(topic -> false)).isNotDone();
    }

    @Test
    void shouldRejectASecondPauseAndCancelADrainThatNeverFinished() {
        var unused = gate.run(CompletableFuture::new);
        CompletableFuture<Void> drained = gate.pause(topic -> false);

        assertThat(gate.pause(topic -> false)).isNull();
        gate.resume();
        assertThat(drained).isCancelled();
    }

    @Test
    void shouldMakeTheNextPauseWaitForStepsThatAreReleasedButNotYetStarted() {
        List<CompletableFuture<Void>> next = new ArrayList<>();
        CompletableFuture<Void> second = new CompletableFuture<>();
        var unused = gate.pause(topic -> false);
        gate.whenResumed(() -> next.add(gate.pause(topic -> false)));
        unused = gate.run(() -> second);

        gate.resume();

        assertThat(next.get(0)).isNotDone();
        second.complete(null);
        assertThat(next.get(0)).isCompleted();
    }
}
