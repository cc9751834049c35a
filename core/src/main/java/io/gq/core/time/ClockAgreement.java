package io.gq.core.time;

import io.gq.core.NodeId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wall clock for what cannot be taken back. One machine's word for the time is not enough, so this clock is told only while it agrees
 * with those of a majority of the cluster, itself included, and not for a while after it was set, which shows where it parts from the
 * monotonic clock. A cluster of one has nobody to ask: there it has to run evenly for that while first.
 *
 * <p>Who has said nothing of its clock does not agree; what it once said holds as long as this process runs. Safe for use by many threads.
 */
public final class ClockAgreement {

    private static final Logger LOG = LoggerFactory.getLogger(ClockAgreement.class);
    private static final long NANOS_PER_MS = 1_000_000;
    /** Below it a clock is not set but slewed, or was read at two moments. */
    private static final long STEP_MS = 1000;
    /** A smaller difference is made up for by one part in so many, as system clocks do. */
    private static final long SLEW = 2000;

    /**
     * What a wall clock said.
     *
     * @param atNanos when, by this process' monotonic clock
     */
    public record Reading(long wallMs, long atNanos) {

        /** How far this clock is ahead of the other one, each as it was read. */
        long aheadOfMs(Reading other) {
            return wallMs - other.wallMs - (atNanos - other.atNanos) / NANOS_PER_MS;
        }

        /** The reading nearest to this one of a clock that showed {@code shownMs} at some moment between the two given ones. */
        public Reading nearest(long shownMs, long fromNanos, long toNanos) {
            Reading fastest = new Reading(shownMs, fromNanos);
            Reading slowest = new Reading(shownMs, toNanos);
            if (aheadOfMs(fastest) > 0) {
                return fastest;
            }
            return aheadOfMs(slowest) < 0 ? slowest : this;
        }
    }

    private enum State {
        AGREED,
        SETTLING,
        DISAGREES
    }

    private final InstantSource clock;
    private final LongSupplier nanoClock;
    private final Supplier<Set<NodeId>> others;
    private final Function<NodeId, Optional<Reading>> readings;
    private final long toleranceMs;
    private final long settlingNanos;

    private Reading since;
    private Reading last;
    private boolean wasSet;
    private long setForwardMs;
    private State state = State.AGREED;
    private @Nullable Reading steady;

    /**
     * @param others every other broker of the cluster, whether it runs or not
     * @param readings what each last said of its clock
     * @param tolerance how far clocks may be apart, and a clock be set, without harm
     * @param settling how long a clock that was set has to run evenly
     */
    public ClockAgreement(
            InstantSource clock,
            LongSupplier nanoClock,
            Supplier<Set<NodeId>> others,
            Function<NodeId, Optional<Reading>> readings,
            Duration tolerance,
            Duration settling) {
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.others = others;
        this.readings = readings;
        this.toleranceMs = tolerance.toMillis();
        this.settlingNanos = settling.toNanos();
        this.since = read();
        this.last = since;
    }

    private Reading read() {
        return new Reading(clock.millis(), nanoClock.getAsLong());
    }

    /** The wall time; empty while it is not to be believed. */
    public synchronized OptionalLong nowMs() {
        Map<NodeId, String> dissent = new TreeMap<>();
        become(look(dissent), dissent);
        return state == State.AGREED ? OptionalLong.of(last.wallMs()) : OptionalLong.empty();
    }

    /** Reads the clock, and holds it against those of the others. */
    private State look(Map<NodeId, String> dissent) {
        Reading now = read();
        long setByMs = now.aheadOfMs(since);
        if (Math.abs(setByMs) > toleranceMs) {
            since = now;
            wasSet = true;
            LOG.info("wall clock was set byMs={}", setByMs);
        }
        long stepMs = now.aheadOfMs(last);
        setForwardMs += stepMs > STEP_MS ? stepMs : 0;
        last = now;
        Set<NodeId> asked = others.get();
        dissent.putAll(dissent(now, asked));
        boolean majority = 2 * dissent.size() < asked.size() + 1;
        boolean settled = now.atNanos() - since.atNanos() >= settlingNanos || !(wasSet || asked.isEmpty());
        return majority ? settled ? State.AGREED : State.SETTLING : State.DISAGREES;
    }

    /**
     * The wall time for what is to happen at a certain moment. Where this clock is off the middle one of the brokers' by seconds it follows that
     * one, so that nothing happens early; small differences are made up for bit by bit. While there is no agreement it goes on evenly from where it was. Empty
     * until a majority has agreed once; a cluster of one believes the time at which it began.
     */
    public synchronized OptionalLong steadyMs() {
        boolean agreed = look(new TreeMap<>()) == State.AGREED; // what is deleted for its age tells of trouble
        Reading before = steady;
        if (before == null) {
            steady = agreed || others.get().isEmpty() ? middle() : null;
        } else if (agreed) {
            steady = followed(before, middle());
        }
        return steady == null
                ? OptionalLong.empty()
                : OptionalLong.of(steady.wallMs() + (nanoClock.getAsLong() - steady.atNanos()) / NANOS_PER_MS);
    }

    /**
     * The wall time for what stays in a log, and by which others are forgotten: {@link #steadyMs}, and before any agreement the middle one of
     * the clocks that are known. A cluster of one has its own alone.
     */
    public synchronized long likelyMs() {
        if (others.get().isEmpty()) {
            return clock.millis();
        }
        OptionalLong agreed = steadyMs();
        return agreed.isPresent() ? agreed.getAsLong() : middle().wallMs();
    }

    /** This clock, or the middle one of those that are known where that is another time; of two the one behind. */
    private Reading middle() {
        List<Long> aheadMs = new ArrayList<>(List.of(0L));
        others.get().forEach(node -> readings.apply(node).ifPresent(theirs -> aheadMs.add(last.aheadOfMs(theirs))));
        aheadMs.sort(Comparator.reverseOrder());
        long ahead = aheadMs.get((aheadMs.size() - 1) / 2);
        // What others said took its time to come here.
        return Math.abs(ahead) <= STEP_MS ? last : new Reading(last.wallMs() - ahead, last.atNanos());
    }

    private static Reading followed(Reading before, Reading now) {
        long aheadMs = now.aheadOfMs(before);
        if (Math.abs(aheadMs) > STEP_MS) {
            return now;
        }
        long passedMs = (now.atNanos() - before.atNanos()) / NANOS_PER_MS;
        long mostMs = passedMs / SLEW;
        return mostMs == 0
                ? before
                : new Reading(
                        before.wallMs() + passedMs + Math.max(-mostMs, Math.min(mostMs, aheadMs)),
                        before.atNanos() + passedMs * NANOS_PER_MS);
    }

    /**
     * By how much in all the clock was set forward since this process began. What it said before may have been that much too early: who
     * compares it with the time of today adds this.
     */
    public synchronized long setForwardMs() {
        return setForwardMs;
    }

    /** Who does not agree, and how far this clock is ahead of theirs, where they told. */
    private Map<NodeId, String> dissent(Reading now, Set<NodeId> asked) {
        Map<NodeId, String> dissent = new TreeMap<>();
        for (NodeId node : asked) {
            Reading theirs = readings.apply(node).orElse(null);
            if (theirs == null) {
                dissent.put(node, "unknown");
            } else if (Math.abs(now.aheadOfMs(theirs)) > toleranceMs) {
                dissent.put(node, String.valueOf(now.aheadOfMs(theirs)));
            }
        }
        return dissent;
    }

    private void become(State next, Map<NodeId, String> dissent) {
        if (next == state) {
            return;
        }
        state = next;
        switch (next) {
            case AGREED -> LOG.info("wall clock agrees with a majority of brokers: time-based retention is active");
            case SETTLING ->
                LOG.info(
                        "wall clock not trusted yet: time-based retention is paused until it has been stable for {} s",
                        settlingNanos / 1_000_000_000);
            case DISAGREES ->
                LOG.warn(
                        "wall clock disagrees with a majority of brokers: time-based"
                                + " retention is paused until the clocks are synchronized, and the brokers shown as unknown can be reached. aheadOfMs={}",
                        dissent);
        }
    }
}
