package io.gq.cli.mirror;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Paces a thread that waits for background work, and prints that work's status at an interval. */
final class StatusLine {

    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Duration interval;
    private final Consumer<String> out;
    private long printedNanos = System.nanoTime();

    StatusLine(Duration interval, Consumer<String> out) {
        this.interval = interval;
        this.out = out;
    }

    void pause(Supplier<String> status) {
        LockSupport.parkNanos(PAUSE.toNanos());
        if (System.nanoTime() - printedNanos >= interval.toNanos()) {
            printedNanos = System.nanoTime();
            out.accept(status.get());
        }
    }

    static String megabytes(long bytes) {
        return String.format(Locale.ROOT, "%,.1f MB", bytes / 1e6);
    }
}
