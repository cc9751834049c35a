package io.gq.core.activity;

import java.time.Duration;
import java.util.Objects;

/**
 * How records moved through the partitions of a topic, queue, group or route that one broker accounts for.
 *
 * @param timeMs a multiple of {@link #INTERVAL}, so that the brokers' samples can be added
 * @param covered the partitions that the figures include
 * @param partitions all partitions at that time
 * @param work of a queue, per second
 */
public record FlowSample(
        long timeMs, double inPerS, double outPerS, long backlog, int covered, int partitions, QueueWork work) {

    public static final Duration INTERVAL = Duration.ofSeconds(10);

    public enum Subject {
        TOPIC,
        QUEUE,
        GROUP,
        ROUTE
    }

    /** A broker before 0.5.0 reports no work. */
    public FlowSample {
        work = Objects.requireNonNullElse(work, QueueWork.NONE);
    }

    public FlowSample(long timeMs, double inPerS, double outPerS, long backlog, int covered, int partitions) {
        this(timeMs, inPerS, outPerS, backlog, covered, partitions, QueueWork.NONE);
    }

    public FlowSample plus(FlowSample other) {
        return new FlowSample(
                timeMs,
                inPerS + other.inPerS,
                outPerS + other.outPerS,
                backlog + other.backlog,
                covered + other.covered,
                Math.max(partitions, other.partitions),
                work.plus(other.work));
    }

    public FlowSample at(long otherMs) {
        return new FlowSample(otherMs, inPerS, outPerS, backlog, covered, partitions, work);
    }

    /** Whether it includes every partition exactly once. */
    public boolean complete() {
        return covered == partitions;
    }
}
