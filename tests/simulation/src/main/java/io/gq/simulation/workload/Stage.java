package io.gq.simulation.workload;

import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The simulated world as a workload sees it. Only one actor runs at a time, and it yields only in a blocking method of this interface or of
 * {@link Client}. Actors therefore need no locks, and must neither hold one while they block nor wait in any other way.
 */
public interface Stage {

    /** After its clock has jumped, a broker distrusts it for this long. */
    Duration CLOCK_SETTLING = Duration.ofMinutes(5);

    /** The only source of randomness that a workload may use. */
    RandomGenerator random();

    /** The node ids of all brokers, including those that are down. */
    List<Integer> brokers();

    /**
     * The running brokers that believe that they lead a partition, the newest term first. Any of them may name itself to a client. There are
     * several until a replaced leader finds out.
     */
    List<Integer> claimedLeaders(TopicPartition partition);

    /** A new client with its own connections, which has every permission. */
    Client client();

    /** Runs an actor. An exception that escapes from it fails the run. */
    void spawn(String name, Runnable actor);

    /** True until the actors are to end. */
    boolean running();

    /** Blocks for the duration. Between operations, use {@link #think} instead. */
    void pause(Duration duration);

    /** Blocks for a random time with this mean, and throughout the periods in which the run leaves the cluster idle. */
    void think(Duration mean);

    /** Monotonic, and the same for all actors. */
    long nanoTime();

    /** The true time. A broker's clock differs from it during a clock fault. */
    long wallMs();

    /** Whether a broker's clock has jumped. That broker may distrust the time for five minutes, even after the fault. */
    boolean clockHasJumped();

    /** Whether every topic that is not compacted is to be tiered. */
    boolean tiered();

    /** Adds a line to the trace and to the history's digest. */
    void note(String event);

    /** Counts a rare state for the report, such as "queue: lease expired". The name must not vary. */
    void reached(String state);
}
