package io.gq.examples;

import java.time.Duration;

/** Drains a worker on Ctrl-C or SIGTERM. */
final class CtrlC {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private CtrlC() {}

    /** What workers of queues and of jobs have in common. */
    interface Worker {
        boolean drain(Duration timeout) throws InterruptedException;
    }

    /** To be called by the thread that runs and closes the worker. */
    static void drains(Worker worker) {
        Thread runs = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                System.out.println("shutting down; waiting for running handlers");
                if (!worker.drain(PATIENCE)) {
                    System.out.println("handlers did not finish within " + PATIENCE.toSeconds()
                            + " s; unfinished records will be redelivered");
                }
                runs.join(); // keeps the process alive until the last acknowledgements are sent
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
    }
}
