package io.gq.cli.records;

import io.gq.cli.support.UsageException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes lines that did not arrive to files, so that these can be sent again. Answers come in any order; a line is written once all
 * lines before it have theirs, so the order of the input is kept. Safe for use by many threads.
 */
final class KeptLines implements AutoCloseable {

    private record Line(OutputStream file, ByteBuffer bytes) {}

    private final Map<Fate, OutputStream> files = new EnumMap<>(Fate.class);
    private final Map<Path, OutputStream> opened = new HashMap<>();
    private final SortedMap<Long, Line> waiting = new TreeMap<>();
    private @Nullable IOException failure;

    /**
     * Keeps the lines of this fate in a file, which may be that of another fate.
     *
     * @throws UsageException where it holds something: that is neither lost nor mixed with what is sent again
     */
    synchronized void keep(Fate fate, String option, Path file) throws IOException {
        if (Files.exists(file) && Files.size(file) > 0) {
            throw new UsageException(option + ": " + file + " (expected: a new or an empty file)");
        }
        OutputStream open = opened.get(file);
        if (open == null) {
            open = new BufferedOutputStream(Files.newOutputStream(file));
            opened.put(file, open);
        }
        files.put(fate, open);
    }

    synchronized boolean keeps(Fate fate) {
        return files.containsKey(fate);
    }

    /** @param firstOpen the first line without an answer */
    synchronized void settled(long number, ByteBuffer line, Fate fate, long firstOpen) {
        OutputStream file = files.get(fate);
        if (file != null) {
            waiting.put(number, new Line(file, line));
        }
        while (!waiting.isEmpty() && waiting.firstKey() < firstOpen) {
            write(waiting.remove(waiting.firstKey()));
        }
    }

    private void write(@Nullable Line line) {
        if (line == null) {
            return;
        }
        try {
            line.file()
                    .write(
                            line.bytes().array(),
                            line.bytes().arrayOffset(),
                            line.bytes().remaining());
            line.file().write('\n');
        } catch (IOException e) {
            failure = failure == null ? e : failure;
        }
    }

    /** @throws IOException where a line could not be written */
    @Override
    public synchronized void close() throws IOException {
        files.clear();
        for (OutputStream file : opened.values()) {
            file.close();
        }
        if (failure != null) {
            throw failure;
        }
    }
}
