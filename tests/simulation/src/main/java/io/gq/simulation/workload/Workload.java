package io.gq.simulation.workload;

/**
 * One feature's clients and the check of their history. An instance serves one run, beside any other workloads, so it uses only topics,
 * groups and queues of its own. All methods may block in {@link Stage} and {@link Client}.
 */
public interface Workload {

    /** Creates what the workload needs, before any fault. */
    void prepare();

    /** Starts actors with {@link Stage#spawn}, and returns. They end soon after {@link Stage#running} turns false. */
    void start();

    /**
     * Runs when the faults are over and the actors have ended. It finishes the outstanding work, which proves progress, and checks the
     * history. The run fails if that takes more than ten simulated minutes.
     *
     * @throws AssertionError if the cluster broke a guarantee
     */
    void verify();
}
