package io.gq.simulation.cluster;

import io.gq.broker.node.NodeThreads;
import io.gq.core.time.Scheduler;
import io.gq.core.time.Waits;
import io.gq.simulation.world.SerialExecutor;
import io.gq.simulation.world.SimulatedProcess;
import java.util.concurrent.Executor;

/** A broker's executors in a simulated process. Those with one thread keep their order; the pools are unbounded. */
final class SimulatedThreads implements NodeThreads {

    private final SimulatedProcess process;
    private final Executor mesh;
    private final Executor elections;
    private final Executor metadata;
    private final Executor scrubbing;
    private final Executor passwords;
    private final Executor audit;

    SimulatedThreads(SimulatedProcess process) {
        this.process = process;
        this.mesh = new SerialExecutor(process);
        this.elections = new SerialExecutor(process);
        this.metadata = new SerialExecutor(process);
        this.scrubbing = new SerialExecutor(process);
        this.passwords = new SerialExecutor(process);
        this.audit = new SerialExecutor(process);
    }

    @Override
    public Executor mesh() {
        return mesh;
    }

    @Override
    public Executor elections() {
        return elections;
    }

    @Override
    public Executor metadata() {
        return metadata;
    }

    @Override
    public Executor scrubbing() {
        return scrubbing;
    }

    @Override
    public Executor passwords() {
        return passwords;
    }

    @Override
    public Executor audit() {
        return audit;
    }

    @Override
    public Executor hosting() {
        return process;
    }

    @Override
    public Executor deleting() {
        return process;
    }

    @Override
    public Executor reads() {
        return process;
    }

    @Override
    public Executor api() {
        return process;
    }

    @Override
    public Executor letters() {
        return process;
    }

    @Override
    public Executor routes() {
        return process;
    }

    @Override
    public Executor letterScans() {
        return process;
    }

    @Override
    public Executor calls() {
        return process;
    }

    @Override
    public Executor transfers() {
        return calls();
    }

    @Override
    public Executor candidates() {
        return process;
    }

    @Override
    public Executor serving() {
        return process;
    }

    @Override
    public Executor disk() {
        return process;
    }

    @Override
    public Executor rounds() {
        return process;
    }

    @Override
    public Scheduler scheduler() {
        return process;
    }

    /** The mesh's tasks never block, so they cannot overlap. */
    @Override
    public Scheduler meshScheduler() {
        return process;
    }

    @Override
    public Waits waits() {
        return process;
    }

    /** The process ends right after its broker. */
    @Override
    public void close() {}
}
