package io.gq.simulation;

import io.gq.core.TopicPartition;
import io.gq.simulation.cluster.Cluster;
import io.gq.simulation.network.Caller;
import io.gq.simulation.workload.Client;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Runs the actors of the workloads in one process, which no fault touches. */
final class SimulatedStage implements Stage {

    /** Added to one pause. An actor must end well within the time that the run allows for it. */
    private static final Duration SLOWDOWN_MAX = Duration.ofMinutes(2);

    private record Actor(String name, CompletableFuture<Void> ended) {}

    private final World world;
    private final SimulatedProcess process;
    private final Cluster cluster;
    private final int slowdown;
    private final boolean tiered;
    private final Map<Long, String> names = new HashMap<>();
    private final List<Actor> actors = new ArrayList<>();
    private long idleUntilNanos;
    private boolean running = true;

    /** @param slowdown multiplies the time between a client's operations */
    SimulatedStage(SimulatedProcess process, Cluster cluster, int slowdown, boolean tiered) {
        this.slowdown = slowdown;
        this.tiered = tiered;
        this.world = process.world();
        this.process = process;
        this.cluster = cluster;
    }

    /** Lets {@link #think} block for this long. */
    void idle(Duration duration) {
        idleUntilNanos = world.nowNanos() + duration.toNanos();
    }

    void stop() {
        running = false;
    }

    /** @throws AssertionError if an actor has not ended in time */
    void awaitActors(Duration timeout) {
        long deadline = world.nowNanos() + timeout.toNanos();
        while (!actors.isEmpty() && world.nowNanos() < deadline) {
            process.await(actors.get(0).ended(), Duration.ofNanos(deadline - world.nowNanos()));
        }
        if (!actors.isEmpty()) {
            throw new AssertionError(
                    "No progress: " + actors.stream().map(Actor::name).toList() + " did not end within "
                            + timeout.toSeconds() + " s without faults.");
        }
    }

    @Override
    public void spawn(String name, Runnable actor) {
        Actor started = new Actor(name, new CompletableFuture<>());
        actors.add(started);
        process.execute(() -> {
            names.put(Thread.currentThread().getId(), name);
            actor.run();
            names.remove(Thread.currentThread().getId());
            actors.remove(started);
            started.ended().complete(null);
        });
    }

    @Override
    public RandomGenerator random() {
        return world.random();
    }

    @Override
    public List<Integer> brokers() {
        return cluster.nodes();
    }

    @Override
    public List<Integer> claimedLeaders(TopicPartition partition) {
        return cluster.claimedLeaders(partition);
    }

    @Override
    public Client client() {
        Caller caller = cluster.newCaller(process);
        return new SimulatedClient(caller, cluster.machines().ioThreads(caller.host(), process, 1));
    }

    @Override
    public boolean running() {
        return running;
    }

    @Override
    public void pause(Duration duration) {
        process.pause(duration);
    }

    @Override
    public void think(Duration mean) {
        long nanos = (long) (world.random().nextExponential() * mean.toNanos());
        nanos += running ? Math.min(nanos * (slowdown - 1), SLOWDOWN_MAX.toNanos()) : 0;
        pause(Duration.ofNanos(Math.max(0, idleUntilNanos - world.nowNanos()) + nanos));
    }

    @Override
    public long nanoTime() {
        return world.nowNanos();
    }

    @Override
    public long wallMs() {
        return world.wallMs();
    }

    @Override
    public boolean clockHasJumped() {
        return cluster.clockHasJumped();
    }

    @Override
    public boolean tiered() {
        return tiered;
    }

    @Override
    public void note(String event) {
        world.trace().note(names.getOrDefault(Thread.currentThread().getId(), "run"), event);
    }

    @Override
    public void reached(String state) {
        world.trace().reached(state);
    }
}
