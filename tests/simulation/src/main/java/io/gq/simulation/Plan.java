package io.gq.simulation;

import io.gq.simulation.machine.Fault;
import io.gq.simulation.workload.Workloads;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * What a seed's run consists of. Each workload and fault is drawn independently, because leaving things out reaches states that they would
 * mask.
 *
 * @param nemeses how many faults can overlap
 * @param idles whether the clients fall silent for a while
 * @param fastLength how long the faults last at the fast pace
 * @param tiered whether the workloads' topics are evicted to an object store within seconds
 */
record Plan(
        long seed,
        int brokers,
        boolean secured,
        List<String> workloads,
        List<Fault> faults,
        int nemeses,
        boolean idles,
        Pace pace,
        Duration fastLength,
        boolean tiered) {

    /** A slow run is longer and has as many requests as a fast one. It therefore meets more faults, and timeouts of several minutes. */
    enum Pace {
        FAST(1),
        SLOW(10);

        final int slowdown;

        Pace(int slowdown) {
            this.slowdown = slowdown;
        }
    }

    Plan {
        secured |= workloads.contains(Workloads.NEEDS_SECURITY);
    }

    static Plan of(long seed) {
        // Not the run's own stream, so that narrowing a plan changes none of its other choices.
        RandomGenerator random = new SplittableRandom(~seed);
        Plan fast = new Plan(
                seed,
                random.nextInt(3, 6),
                random.nextInt(6) == 0,
                Draw.some(Workloads.all().keySet(), random),
                Draw.some(List.of(Fault.values()), random),
                random.nextInt(1, 4),
                random.nextInt(4) == 0,
                Pace.FAST,
                Duration.ofSeconds(random.nextInt(60, 121)),
                false);
        Plan paced = random.nextInt(3) == 0 ? fast.withPace(Pace.SLOW) : fast;
        return paced.withTiering(random.nextInt(3) == 0);
    }

    Plan withWorkloads(List<String> names) {
        return new Plan(seed, brokers, secured, names, faults, nemeses, idles, pace, fastLength, tiered);
    }

    Plan withFaults(List<Fault> kinds) {
        return new Plan(seed, brokers, secured, workloads, kinds, nemeses, idles, pace, fastLength, tiered);
    }

    Plan withPace(Pace other) {
        return new Plan(seed, brokers, secured, workloads, faults, nemeses, idles, other, fastLength, tiered);
    }

    Plan withTiering(boolean enabled) {
        return new Plan(seed, brokers, secured, workloads, faults, nemeses, idles, pace, fastLength, enabled);
    }

    Duration length() {
        return fastLength.multipliedBy(pace.slowdown);
    }

    @Override
    public String toString() {
        return brokers + (secured ? " secured" : "") + " brokers, " + (pace == Pace.SLOW ? "slow clients, " : "")
                + (tiered ? "tiered, " : "") + workloads + ", " + faults;
    }
}
