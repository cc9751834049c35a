package io.gq.simulation.world;

/** A task has taken over the simulation, and has this stack trace. It cannot be stopped, so the JVM is of no use for further runs. */
public final class Stuck extends RuntimeException {

    private static final long serialVersionUID = 1L;

    Stuck(String message, Thread thread) {
        super(message);
        setStackTrace(thread.getStackTrace());
    }
}
