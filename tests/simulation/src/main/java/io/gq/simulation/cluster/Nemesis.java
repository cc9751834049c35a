package io.gq.simulation.cluster;

import io.gq.simulation.network.Host;
import io.gq.simulation.network.Link;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Injects faults. Each method blocks for the duration of its fault, and undoes it before it returns. */
public final class Nemesis {

    private final World world;
    private final RandomGenerator random;
    private final SimulatedProcess process;
    private final Cluster cluster;

    /** A failed sync, bit rot or a lost disk loses replicas. That happens on one machine only, because Raft cannot survive the loss of a majority. */
    private final Machine unreliable;

    private final boolean unsyncedTopics;
    private boolean clockWrong;

    /** @param unsyncedTopics whether records are acknowledged before they are synced, so that a power loss loses replicas too */
    public Nemesis(SimulatedProcess process, Cluster cluster, boolean unsyncedTopics) {
        this.unsyncedTopics = unsyncedTopics;
        this.world = process.world();
        this.random = world.random();
        this.process = process;
        this.cluster = cluster;
        this.unreliable = Draw.oneOf(random, cluster.machines());
    }

    public void inject(Fault fault) {
        Duration duration = Duration.ofMillis(100 + (random.nextLong(15_000) >> random.nextInt(4)));
        List<Machine> victims = switch (fault) {
            case CLOCK_JUMP -> List.of(Draw.oneOf(random, cluster.machines()));
            case LOST_DISK, BIT_ROT -> List.of(unreliable);
            case POWER_LOSS -> unsyncedTopics ? List.of(unreliable) : victims();
            default -> victims();
        };
        world.trace().note("FAULT", fault + " of " + victims + " for " + duration.toMillis() + " ms");
        world.trace().reached("fault: " + fault + (victims.size() > 1 ? " of several brokers" : ""));
        List<Runnable> repairs = new ArrayList<>();
        for (Machine victim : victims) {
            repairs.add(begin(fault, victim, victims, duration));
        }
        process.pause(duration);
        world.trace().note("FAULT", "end of " + fault + " of " + victims);
        repairs.forEach(Runnable::run);
    }

    /** Returns what ends the fault. */
    private Runnable begin(Fault fault, Machine victim, List<Machine> victims, Duration duration) {
        return switch (fault) {
            case KILL -> down(victim, victim::kill);
            case RESTART -> down(victim, victim::stop);
            case POWER_LOSS -> powerLoss(victim);
            case PAUSE -> during(victim, (running, on) -> running.paused(on));
            case STARVATION -> {
                long costNanos = 1_000_000L << random.nextInt(6);
                yield during(victim, (running, on) -> running.starve(on ? costNanos : 0));
            }
            case PARTITION -> partition(victim, victims);
            case SLOW_NETWORK -> slowNetwork(victim);
            case FULL_DISK -> {
                victim.disk()
                        .space(random.nextInt(3) == 0 ? SimulatedDisk.Space.BELOW_RESERVE : SimulatedDisk.Space.NONE);
                yield () -> victim.disk().space(SimulatedDisk.Space.AMPLE);
            }
            case FAILED_WRITE -> failWrite(victim);
            case DISK_STALL -> {
                victim.disk().stall(duration);
                yield () -> {};
            }
            case LOST_DISK -> down(victim, victim::replaceDisk);
            case BIT_ROT -> {
                victim.disk().rot();
                yield () -> {};
            }
            case CLOCK_JUMP -> clockJump(victim);
        };
    }

    /** Mostly one machine, and sometimes a majority or all of them. */
    private List<Machine> victims() {
        List<Machine> left = new ArrayList<>(cluster.machines());
        int count = random.nextInt(4) == 0 ? random.nextInt(2, left.size() + 1) : 1;
        List<Machine> victims = new ArrayList<>();
        while (victims.size() < count) {
            victims.add(left.remove(random.nextInt(left.size())));
        }
        return victims;
    }

    private static Runnable down(Machine victim, Runnable how) {
        victim.hold();
        how.run();
        return victim::release;
    }

    private Runnable powerLoss(Machine victim) {
        if (random.nextBoolean()) {
            return down(victim, victim::powerOff);
        }
        Runnable release = down(victim, () -> victim.disk().files().powerOffAt(random.nextInt(1, 20)));
        return () -> {
            // If the planned write has not come, the power fails now. The reboot cancels the plan.
            victim.powerOff();
            release.run();
        };
    }

    private static Runnable during(Machine victim, BiConsumer<SimulatedProcess, Boolean> fault) {
        Optional<SimulatedProcess> running = victim.process();
        running.ifPresent(found -> fault.accept(found, true));
        return () -> running.ifPresent(found -> fault.accept(found, false));
    }

    /** Cuts a victim off from the other side: fully, in one direction, or from some of its hosts. */
    private Runnable partition(Machine victim, List<Machine> side) {
        List<Host> others = new ArrayList<>();
        cluster.machines().stream()
                .filter(machine -> !machine.equals(victim)
                        && (!side.contains(machine)
                                || side.size() == cluster.machines().size()))
                .forEach(machine -> others.add(machine.host()));
        if (random.nextBoolean()) {
            others.addAll(cluster.clientHosts());
        }
        if (random.nextInt(4) == 0) {
            others.removeIf(host -> random.nextBoolean());
        }
        int direction = random.nextInt(6);
        List<Link> links = new ArrayList<>();
        for (Host other : others) {
            if (direction != 0) {
                links.add(victim.host().linkTo(other));
            }
            if (direction != 1) {
                links.add(other.linkTo(victim.host()));
            }
        }
        links.forEach(Link::cut);
        return () -> {
            if (random.nextBoolean()) {
                for (Host other : others) {
                    victim.host().resetConnectionsFrom(other);
                    other.resetConnectionsFrom(victim.host());
                }
            }
            links.forEach(Link::mend);
        };
    }

    private Runnable slowNetwork(Machine victim) {
        long delayNanos = 20_000_000L << random.nextInt(6);
        List<Link> links = Stream.concat(cluster.machines().stream().map(Machine::host), cluster.clientHosts().stream())
                .flatMap(other -> Stream.of(victim.host().linkTo(other), other.linkTo(victim.host())))
                .toList();
        links.forEach(link -> link.delay(delayNanos));
        return () -> links.forEach(link -> link.delay(0));
    }

    private Runnable failWrite(Machine victim) {
        SimulatedDisk disk = victim.disk();
        int nth = random.nextInt(1, 10);
        switch (random.nextInt(victim.equals(unreliable) ? 5 : 3)) {
            case 0 -> disk.files().failWrite(nth);
            case 1 -> disk.failLogWrite(nth);
            case 2 -> disk.failStore();
            default -> {
                disk.excuseCorruption();
                disk.files().failForce(nth);
            }
        }
        return disk::repair;
    }

    /** One clock at a time is wrong, because the brokers believe a majority. */
    private Runnable clockJump(Machine victim) {
        if (clockWrong) {
            return () -> {};
        }
        long shiftMs = (random.nextBoolean() ? 1 : -1)
                * Draw.oneOf(random, List.of(2_000L, 90_000L, 3_600_000L, 30 * 86_400_000L));
        world.trace().note("FAULT", "the clock jumps by " + shiftMs + " ms");
        clockWrong = true;
        victim.shiftClock(shiftMs);
        return () -> {
            victim.shiftClock(-shiftMs);
            clockWrong = false;
        };
    }
}
