package io.gq.simulation.machine;

import io.gq.simulation.network.Host;
import io.gq.simulation.network.Link;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Injects faults. Each method blocks for the duration of its fault, and undoes it before it returns. */
public final class Nemesis {

    private final World world;
    private final RandomGenerator random;
    private final SimulatedProcess process;
    private final Machines machines;

    /** A failed sync, a damaged file or a lost disk loses replicas. That happens on one machine only, because Raft cannot survive the loss of a majority. */
    private final Machine unreliable;

    private final boolean unsyncedTopics;
    private boolean clockWrong;
    private boolean faulty;

    /** @param unsyncedTopics whether records are acknowledged before they are synced, so that a power loss loses replicas too */
    public Nemesis(SimulatedProcess process, Machines machines, boolean unsyncedTopics) {
        this.unsyncedTopics = unsyncedTopics;
        this.world = process.world();
        this.random = world.random();
        this.process = process;
        this.machines = machines;
        this.unreliable = Draw.oneOf(random, machines.all());
    }

    /** Injects faults of these kinds, up to so many at a time, while the calling task runs the action. Returns when the last has ended. */
    public void injectDuring(List<Fault> kinds, int overlapMax, Duration gapMean, Runnable action) {
        faulty = true;
        List<CompletableFuture<Void>> sources = new ArrayList<>();
        for (int i = 0; i < overlapMax && !kinds.isEmpty(); i++) {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            sources.add(ended);
            process.execute(() -> {
                while (faulty) {
                    process.pause(Duration.ofNanos(random.nextLong(2 * gapMean.toNanos())));
                    inject(Draw.oneOf(random, kinds));
                }
                ended.complete(null);
            });
        }
        action.run();
        faulty = false;
        sources.forEach(process::join);
    }

    private void inject(Fault fault) {
        Duration duration = Duration.ofMillis(100 + (random.nextLong(15_000) >> random.nextInt(4)));
        List<Machine> victims = switch (fault) {
            case CLOCK_JUMP -> List.of(Draw.oneOf(random, machines.all()));
            case LOST_DISK, BIT_ROT, DAMAGED_FILE -> List.of(unreliable);
            case POWER_LOSS, POWER_LOSS_AFTER_VOTE -> unsyncedTopics ? List.of(unreliable) : victims();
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
            case POWER_LOSS_AFTER_VOTE -> {
                victim.losePowerAfterVote(true);
                yield () -> victim.losePowerAfterVote(false);
            }
            case PREEMPTION -> {
                int oneIn = 4 << random.nextInt(5);
                yield during(victim, (running, on) -> running.preempt(on ? oneIn : 0));
            }
            case PAUSE -> during(victim, (running, on) -> running.paused(on));
            case STARVATION -> {
                long costNanos = 1_000_000L << random.nextInt(6);
                yield during(victim, (running, on) -> running.starve(on ? costNanos : 0));
            }
            case PARTITION -> partition(victim, victims);
            case SLOW_NETWORK -> slowNetwork(victim);
            case CONNECTION_RESET -> resetConnections(victim);
            case FULL_DISK -> {
                victim.disk()
                        .space(random.nextInt(3) == 0 ? SimulatedDisk.Space.BELOW_RESERVE : SimulatedDisk.Space.NONE);
                yield () -> victim.disk().space(SimulatedDisk.Space.AMPLE);
            }
            case FAILED_WRITE -> failWrite(victim);
            case SLOW_DISK -> {
                SimulatedDisk disk = victim.disk();
                disk.delaySyncs(30_000_000L << random.nextInt(6));
                yield () -> disk.delaySyncs(0);
            }
            case DISK_STALL -> {
                victim.disk().stall(duration);
                yield () -> {};
            }
            case LOST_DISK -> down(victim, victim::replaceDisk);
            case BIT_ROT -> {
                new DiskDamage(world, victim.disk()).rot();
                yield () -> {};
            }
            case DAMAGED_FILE ->
                down(victim, () -> {
                    victim.kill();
                    new DiskDamage(world, victim.disk()).damageRaftFile();
                });
            case CLOCK_JUMP -> clockJump(victim);
        };
    }

    /** Mostly one machine, and sometimes a majority or all of them. */
    private List<Machine> victims() {
        List<Machine> left = new ArrayList<>(machines.all());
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
        Runnable release = down(victim, () -> victim.disk().faults().powerOffAt(random.nextInt(1, 20)));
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
        machines.all().stream()
                .filter(machine -> !machine.equals(victim)
                        && (!side.contains(machine)
                                || side.size() == machines.all().size()))
                .forEach(machine -> others.add(machine.host()));
        if (random.nextBoolean()) {
            others.addAll(machines.clientHosts());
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
                others.forEach(other -> machines.resetConnections(victim.host(), other));
            }
            links.forEach(Link::mend);
        };
    }

    private Runnable slowNetwork(Machine victim) {
        long delayNanos = 20_000_000L << random.nextInt(6);
        List<Link> links = machines.network().hosts().stream()
                .flatMap(other -> Stream.of(victim.host().linkTo(other), other.linkTo(victim.host())))
                .toList();
        links.forEach(link -> link.delay(delayNanos));
        return () -> links.forEach(link -> link.delay(0));
    }

    /** Senders repeat at once what the victim may still be working on. */
    private Runnable resetConnections(Machine victim) {
        return process.every(
                Draw.millis(random, 100, 1_000),
                () -> machines.network().hosts().stream()
                        .filter(other -> random.nextBoolean())
                        .forEach(other -> machines.resetConnections(victim.host(), other)))::cancel;
    }

    private Runnable failWrite(Machine victim) {
        SimulatedDisk disk = victim.disk();
        int nth = random.nextInt(1, 10);
        switch (random.nextInt(victim.equals(unreliable) ? 5 : 3)) {
            case 0 -> disk.faults().failWrite(nth);
            case 1 -> disk.faults().failWrite(path -> path.toString().contains("/raft"), nth);
            case 2 -> disk.failStore();
            default -> {
                disk.excuseCorruption();
                disk.faults().failForce(nth);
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
