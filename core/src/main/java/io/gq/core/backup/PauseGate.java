package io.gq.core.backup;

import io.gq.core.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a broker's steps that link two Raft groups while a backup captures a restore point. The component that pauses it must also
 * resume it, within a short time limit. Thread-safe.
 */
public final class PauseGate {

    private final List<CompletableFuture<Void>> waiting = new ArrayList<>(); // guarded by this
    private int inFlight; // guarded by this
    private final Map<TopicId, Integer> partsInFlight = new HashMap<>(); // guarded by this
    private Predicate<TopicId> omitted = topic -> false; // guarded by this

    /** Null unless paused. Written with the monitor held. */
    private volatile @Nullable CompletableFuture<Void> drained;

    public boolean isPaused() {
        return drained != null;
    }

    /**
     * Starts the step now, or when the pause ends. A later pause waits until the step's result has completed.
     *
     * @param step must not block, because it may run on the thread that resumes
     */
    public <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> step) {
        CompletableFuture<T> result = admit().thenCompose(admitted -> step.get());
        var unused = result.whenComplete((value, failure) -> finished(() -> inFlight--));
        return result.copy();
    }

    /**
     * Called by a running step, to make a pause wait for a part of it that is not in the step's result. A pause for a backup that omits the
     * part's topic does not wait, because an offline partition would hold it up forever.
     */
    public void awaitAlso(TopicId topic, CompletableFuture<?> part) {
        synchronized (this) {
            partsInFlight.merge(topic, 1, Integer::sum);
        }
        var unused = part.whenComplete((value, failure) ->
                finished(() -> partsInFlight.compute(topic, (key, count) -> count == 1 ? null : count - 1)));
    }

    /** Runs a short action now, or when the pause ends. */
    public void whenResumed(Runnable action) {
        var unused = run(() -> {
            action.run();
            return CompletableFuture.completedFuture(null);
        });
    }

    private synchronized CompletableFuture<Void> admit() {
        if (drained == null) {
            inFlight++;
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        waiting.add(admitted);
        return admitted;
    }

    private boolean isIdle() {
        return inFlight == 0 && partsInFlight.keySet().stream().allMatch(omitted);
    }

    private void finished(Runnable count) {
        CompletableFuture<Void> idle;
        synchronized (this) {
            count.run();
            idle = drained != null && isIdle() ? drained : null;
        }
        if (idle != null) {
            idle.complete(null);
        }
    }

    /** Starts a pause for a backup that omits no topic. */
    public @Nullable CompletableFuture<Void> pause() {
        return pause(topic -> false);
    }

    /**
     * Starts a pause.
     *
     * @param omittedTopics those that the backup leaves out
     * @return completes when no step is in flight, and is cancelled if the pause ends first; null if the gate is already paused
     */
    public synchronized @Nullable CompletableFuture<Void> pause(Predicate<TopicId> omittedTopics) {
        if (drained != null) {
            return null;
        }
        omitted = omittedTopics;
        CompletableFuture<Void> idle = isIdle() ? CompletableFuture.completedFuture(null) : new CompletableFuture<>();
        drained = idle;
        return idle;
    }

    /** Ends the pause, and starts the waiting steps on this thread. */
    public void resume() {
        List<CompletableFuture<Void>> admitted;
        CompletableFuture<Void> idle;
        synchronized (this) {
            admitted = List.copyOf(waiting);
            waiting.clear();
            inFlight += admitted.size(); // before they start, so that the next pause cannot miss them
            idle = drained;
            drained = null;
        }
        if (idle != null) {
            idle.cancel(false);
        }
        admitted.forEach(step -> step.complete(null));
    }
}
