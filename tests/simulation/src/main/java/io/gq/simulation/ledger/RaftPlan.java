package io.gq.simulation.ledger;

import io.gq.raft.RaftConfig;
import io.gq.raft.RaftHostKind;
import io.gq.simulation.machine.Fault;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * What a seed's Raft test consists of.
 *
 * @param loops the event loops of each server
 * @param nemeses how many faults can overlap
 */
public record RaftPlan(
        int brokers, int groups, int loops, RaftHostKind kind, RaftConfig config, List<Fault> faults, int nemeses) {

    /** The others concern only a broker's segments and wall clock. */
    public static final List<Fault> FAULTS =
            List.copyOf(EnumSet.complementOf(EnumSet.of(Fault.BIT_ROT, Fault.CLOCK_JUMP)));

    public static RaftPlan of(long seed) {
        RandomGenerator random = new SplittableRandom(~seed);
        boolean controller = Draw.oneIn(random, 5);
        Duration timeout = Duration.ofMillis(Draw.oneOf(random, List.of(300, 1_000)));
        // Small logs make rare work common: new files, checkpoints, purges and snapshots.
        RaftConfig config = (controller ? RaftConfig.controller() : RaftConfig.partitions())
                .withElectionTimeout(timeout, timeout.multipliedBy(2))
                .withTimeouts(Duration.ofSeconds(1), Duration.ofSeconds(5))
                .withLog(
                        Draw.oneOf(random, List.of(1 << 10, 4 << 10, 64 << 10)),
                        Draw.oneOf(random, List.of(10, 50, 2_000)),
                        Draw.oneOf(random, List.of(0, 20, 20_000)))
                .withWriteAheadFileBytes(Draw.oneOf(random, List.of(1 << 10, 4 << 10, 64 << 10, 32 << 20)));
        return new RaftPlan(
                random.nextBoolean() ? 3 : 5,
                Draw.between(random, 2, 4),
                Draw.oneOf(random, List.of(1, 3)),
                controller ? RaftHostKind.CONTROLLER : RaftHostKind.PARTITIONS,
                config,
                Draw.some(FAULTS, random),
                Draw.between(random, 1, 3));
    }

    public RaftPlan withFaults(List<Fault> kinds) {
        return new RaftPlan(brokers, groups, loops, kind, config, kinds, nemeses);
    }

    @Override
    public String toString() {
        return brokers + " servers of kind " + kind.label() + ", " + groups + " groups, " + loops
                + (loops == 1 ? " loop, " : " loops, ") + faults;
    }
}
