package io.gq.simulation;

import io.gq.simulation.cluster.Fault;
import io.gq.simulation.workload.Workloads;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * What a seed's run consists of. Each workload and fault is drawn independently, because leaving things out reaches states that they would
 * mask.
 *
 * @param nemeses how many faults can overlap
 * @param idles whether the clients fall silent for a while
 * @param slowdown how much longer the run and the clients' pauses are. A slow run has as many requests as any other, but more faults, and
 *     reaches timeouts of several minutes
 */
record Plan(
        long seed,
        int brokers,
        boolean secured,
        List<String> workloads,
        List<Fault> faults,
        int nemeses,
        boolean idles,
        int slowdown,
        Duration length) {

    Plan {
        secured |= workloads.contains(Workloads.NEEDS_SECURITY);
    }

    static Plan of(long seed) {
        // Not the run's own stream, so that narrowing a plan changes none of its other choices.
        RandomGenerator random = new SplittableRandom(~seed);
        int slowdown = random.nextInt(3) == 0 ? 10 : 1;
        return new Plan(
                seed,
                random.nextInt(3, 6),
                random.nextInt(6) == 0,
                some(Workloads.all().keySet(), random),
                some(List.of(Fault.values()), random),
                random.nextInt(1, 4),
                random.nextInt(4) == 0,
                slowdown,
                Duration.ofSeconds(random.nextLong(60, 121) * slowdown));
    }

    Plan withWorkloads(List<String> names) {
        return new Plan(seed, brokers, secured, names, faults, nemeses, idles, slowdown, length);
    }

    Plan withFaults(List<Fault> kinds) {
        return new Plan(seed, brokers, secured, workloads, kinds, nemeses, idles, slowdown, length);
    }

    /** At least one; one seed in ten has all. */
    private static <T> List<T> some(Collection<T> all, RandomGenerator random) {
        RandomGenerator own = new SplittableRandom(random.nextLong());
        double share = own.nextInt(10) == 0 ? 1 : own.nextDouble(0.15, 0.65);
        int certain = own.nextInt(all.size());
        List<T> choices = List.copyOf(all);
        return IntStream.range(0, all.size())
                .filter(i -> own.nextDouble() < share || i == certain)
                .mapToObj(choices::get)
                .toList();
    }

    @Override
    public String toString() {
        return brokers + (secured ? " secured" : "") + " brokers, " + (slowdown > 1 ? "slow clients, " : "") + workloads
                + ", " + faults;
    }
}
