package io.gq.broker.host;

import io.gq.broker.config.CompactionConfig;
import io.gq.core.time.ClockAgreement;
import io.gq.core.time.Scheduler;
import io.gq.partition.log.CleanerMetrics;
import io.gq.partition.log.LogCleaner;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the cleaners of a broker's replicas, one pass at a time, so that there is only ever one key map. After each step it waits for as
 * long as the step's bytes take at the configured rate. Exactly one step is scheduled or running at any time.
 */
public final class CompactionDuty {

    private static final Logger LOG = LoggerFactory.getLogger(CompactionDuty.class);
    private static final Duration ROUND_PAUSE_MAX = Duration.ofSeconds(5);
    private static final int STEP_BYTES = 1 << 20;

    /** A replica as this duty sees it. */
    public interface Target {

        LogCleaner cleaner();

        /** Whether the controller confirmed the topic's settings in the last cleanup round. Otherwise tombstones do not expire. */
        boolean settingsConfirmed();

        /** Takes a checkpoint and purges the Raft log as far as the other replicas allow. Does not wait. */
        void purgeLog();
    }

    private final Supplier<? extends Collection<? extends Target>> targets;
    private final Supplier<CompactionConfig> config;
    private final ClockAgreement time;
    private final CleanerMetrics metrics;
    private final Scheduler scheduler;
    private final Executor executor;
    private final Duration roundPause;
    private final Duration retryPause;

    /** The replicas that are left in this round. Only the first can have a pass in progress. */
    private final Deque<Target> round = new ArrayDeque<>();

    private boolean failedInRound;
    private volatile boolean stopped;

    /** @param interval how often leaders look for something to compact */
    public CompactionDuty(
            Supplier<? extends Collection<? extends Target>> targets,
            Supplier<CompactionConfig> config,
            ClockAgreement time,
            CleanerMetrics metrics,
            Scheduler scheduler,
            Executor executor,
            Duration interval) {
        this.targets = targets;
        this.config = config;
        this.time = time;
        this.metrics = metrics;
        this.scheduler = scheduler;
        this.executor = executor;
        this.roundPause = interval.compareTo(ROUND_PAUSE_MAX) < 0 ? interval : ROUND_PAUSE_MAX;
        this.retryPause = interval;
    }

    public void start() {
        schedule(roundPause);
    }

    /** A pass in progress ends when its replica closes. */
    public void stop() {
        stopped = true;
    }

    private void schedule(Duration pause) {
        if (!stopped) {
            scheduler.after(pause, () -> executor.execute(this::run));
        }
    }

    private void run() {
        Duration pause = retryPause;
        try {
            pause = stopped ? pause : work();
        } finally {
            schedule(pause);
        }
    }

    /** Takes the next step that reads or writes anything, and returns the pause after it. */
    private Duration work() {
        CompactionConfig limits = config.get();
        long bytesPerSecond = limits.bytesPerSecond().bytes();
        if (bytesPerSecond == 0) {
            round.forEach(target -> target.cleaner().abandon());
            round.clear();
            return roundPause;
        }
        if (round.isEmpty()) {
            round.addAll(targets.get());
            failedInRound = false;
        }
        while (!round.isEmpty() && !stopped) {
            long bytes = step(round.element(), limits);
            if (bytes > 0) {
                return Duration.ofNanos((long) (bytes * 1e9 / bytesPerSecond));
            }
        }
        return failedInRound ? retryPause : roundPause;
    }

    private long step(Target target, CompactionConfig limits) {
        long mapBytes = limits.keyMapBytes(Runtime.getRuntime().maxMemory());
        int stepBytes = (int) Math.min(STEP_BYTES, limits.bytesPerSecond().bytes());
        try {
            OptionalLong nowMs = time.nowMs(); // first, because it notices a jump
            target.cleaner().clockSetForward(time.setForwardMs());
            LogCleaner.Step step = target.cleaner()
                    .step(
                            target.settingsConfirmed() ? nowMs : OptionalLong.empty(),
                            new LogCleaner.Limits(mapBytes, stepBytes),
                            metrics);
            if (step.status() == LogCleaner.Status.NEEDS_PURGE) {
                target.purgeLog();
            }
            if (step.status() != LogCleaner.Status.CLEANING) {
                round.remove();
            }
            return step.bytes();
        } catch (IOException | RuntimeException e) {
            LOG.warn("compaction failed and will be retried partition={} cause={}", target, e.toString());
            round.remove();
            failedInRound = true;
            return 0;
        }
    }
}
