package io.gq.cli.support;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jline.utils.Signals;

/**
 * The wish of a user that a command stop: Ctrl-C, or SIGTERM. The first one lets it finish what is open; Ctrl-C after that ends it at
 * once, for which the JVM itself has no ear once it shuts down.
 */
public final class Interrupts implements AutoCloseable {

    private static final long FINISH_WAIT_MS = 1000;
    private static final int EXIT_CODE = 130; // 128 + SIGINT, as shells have it

    private final CountDownLatch finished = new CountDownLatch(1);
    private final AtomicBoolean ending = new AtomicBoolean();
    private final Runnable stop;
    private final Runnable abort;
    private final Thread hook = new Thread(this::end, "gq-interrupt");
    private final Object handlerBefore;

    private Interrupts(Runnable stop, Runnable abort) {
        this.stop = stop;
        this.abort = abort;
        Runtime.getRuntime().addShutdownHook(hook);
        handlerBefore = Signals.register("INT", this::interrupted);
    }

    /**
     * Listens until the command has closed what this returns. The end of the process waits for that, for a second after {@code stop} at
     * most.
     *
     * @param stop may take its time
     * @param abort says the last words
     */
    public static Interrupts listen(Runnable stop, Runnable abort) {
        return new Interrupts(stop, abort);
    }

    /** Each signal has a thread of its own. */
    private void interrupted() {
        if (ending.getAndSet(true)) {
            abort.run();
            Runtime.getRuntime().halt(EXIT_CODE);
        }
        System.exit(EXIT_CODE);
    }

    private void end() {
        ending.set(true);
        stop.run();
        try {
            boolean unused = finished.await(FINISH_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        finished.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
            Signals.unregister("INT", handlerBefore);
        } catch (IllegalStateException e) {
            // the process ends already: the hook has seen that we are done
        }
    }
}
