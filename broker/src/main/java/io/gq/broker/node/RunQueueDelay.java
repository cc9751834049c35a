package io.gq.broker.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** How long Linux has kept some threads waiting for a processor, which includes the time that a CPU limit throttled them. Thread-safe. */
final class RunQueueDelay {
    private final List<Path> statistics = new CopyOnWriteArrayList<>();

    void addCurrentThread() {
        try {
            statistics.add(Path.of("/proc/thread-self/schedstat").toRealPath());
        } catch (IOException e) {
            // another operating system
        }
    }

    /** Returns 0 if it is not known. */
    long averageNanos() {
        return (long)
                statistics.stream().mapToLong(RunQueueDelay::read).average().orElse(0);
    }

    private static long read(Path file) {
        try {
            String[] fields = Files.readString(file).split(" ", -1);
            return fields.length > 1 ? Long.parseLong(fields[1]) : 0;
        } catch (IOException | NumberFormatException e) {
            return 0; // the thread has ended
        }
    }
}
