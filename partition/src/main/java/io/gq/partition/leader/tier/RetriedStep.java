package io.gq.partition.leader.tier;

import io.gq.core.BrokerException;
import io.gq.core.GroupId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Background work of which one step runs at a time, with a growing pause after failures. Used by one thread at a time. */
final class RetriedStep {

    private static final Logger LOG = LoggerFactory.getLogger(RetriedStep.class);
    private static final long BACKOFF_MS_MIN = 500;
    private static final long BACKOFF_MS_MAX = 10_000;

    private final String name;
    private final GroupId group;
    private final Runnable wake;

    private @Nullable CompletableFuture<@Nullable Throwable> step;
    private long backoffMs;
    private long notBeforeMs;
    private String failure = "";

    /** @param wake is called when a step has ended */
    RetriedStep(String name, GroupId group, Runnable wake) {
        this.name = name;
        this.group = group;
        this.wake = wake;
    }

    /** Whether a step may start. */
    boolean isReady(long nowMs) {
        if (step != null && step.isDone()) {
            ended(step.join(), nowMs);
            step = null;
        }
        return step == null && nowMs >= notBeforeMs;
    }

    private void ended(@Nullable Throwable thrown, long nowMs) {
        if (thrown == null) {
            if (!failure.isEmpty()) {
                LOG.info("tiering resumed step={} group={}", name, group);
            }
            backoffMs = 0;
            failure = "";
            return;
        }
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (failure.isEmpty()) {
            LOG.warn("tiering failed and is retried step={} group={} cause=\"{}\"", name, group, cause.toString());
        }
        failure = cause instanceof BrokerException ? String.valueOf(cause.getMessage()) : cause.toString();
        backoffMs = Math.max(BACKOFF_MS_MIN, Math.min(BACKOFF_MS_MAX, 2 * backoffMs));
        notBeforeMs = nowMs + backoffMs;
    }

    /** @param next null if there is nothing to do, which also ends a failure */
    void start(@Nullable CompletableFuture<?> next) {
        if (next == null) {
            failure = "";
            return;
        }
        step = next.handle((result, thrown) -> thrown);
        var unused = step.thenRun(wake);
    }

    /** Why the latest step failed; empty if it did not. */
    String failure() {
        return failure;
    }
}
