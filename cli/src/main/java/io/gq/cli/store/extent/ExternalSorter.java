package io.gq.cli.store.extent;

import io.gq.cli.support.Commands;
import io.gq.core.io.IoConsumer;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Sorts more items than fit in memory, by merging sorted runs in temporary files. On Unix a file is unlinked as soon as it is open, so a
 * killed process leaves none behind. Not thread-safe.
 */
final class ExternalSorter<T> implements AutoCloseable {

    private static final int MERGE_RUNS = 32;

    interface Codec<T> {
        void write(T item, DataOutput out) throws IOException;

        T read(DataInput in) throws IOException;
    }

    private interface Source<T> {
        void writeTo(IoConsumer<T> sink) throws IOException;
    }

    /** @param merges how often its items have been merged */
    private record Run(FileChannel file, int merges) {}

    private record Head<T>(T item, DataInput rest) {}

    private final Comparator<T> order;
    private final Codec<T> codec;
    private final int itemsMax;
    private final Path directory;
    private final List<T> items = new ArrayList<>();
    private final List<Run> runs = new ArrayList<>();

    /** @param itemsMax how many items are held in memory; the directory is used only for more */
    ExternalSorter(Comparator<T> order, Codec<T> codec, int itemsMax, Path directory) {
        this.order = order;
        this.codec = codec;
        this.itemsMax = itemsMax;
        this.directory = directory;
    }

    void add(T item) throws IOException {
        if (items.size() == itemsMax) {
            spill();
        }
        items.add(item);
    }

    /** Passes on all items in order. */
    void forEach(IoConsumer<T> sink) throws IOException {
        if (runs.isEmpty()) {
            drain(sink);
        } else {
            spill();
            merge(runs, sink);
        }
    }

    private void drain(IoConsumer<T> sink) throws IOException {
        items.sort(order);
        for (T item : items) {
            sink.accept(item);
        }
        items.clear();
    }

    /** Merges runs of equal length as they accumulate, which keeps few files open. */
    private void spill() throws IOException {
        try {
            write(0, this::drain);
            for (int merges = 0; hasFullSet(merges); merges++) {
                int from = runs.size() - MERGE_RUNS;
                List<Run> merged = List.copyOf(runs.subList(from, runs.size()));
                write(merges + 1, sink -> merge(merged, sink));
                runs.removeAll(merged);
                close(merged);
            }
        } catch (IOException e) {
            throw new IOException(
                    "Cannot sort the backup's object names in " + directory + " (" + Commands.describe(e)
                            + "). To use another directory, set GQ_JAVA_OPTS=-Djava.io.tmpdir=DIR.",
                    e);
        }
    }

    private boolean hasFullSet(int merges) {
        return runs.size() >= MERGE_RUNS && runs.get(runs.size() - MERGE_RUNS).merges() == merges;
    }

    private void write(int merges, Source<T> source) throws IOException {
        FileChannel file = FileChannel.open(
                Files.createTempFile(directory, "gq-sort", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        runs.add(new Run(file, merges));
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
        source.writeTo(item -> {
            out.writeBoolean(true);
            codec.write(item, out);
        });
        out.writeBoolean(false);
        out.flush();
    }

    private void merge(List<Run> sorted, IoConsumer<T> sink) throws IOException {
        PriorityQueue<Head<T>> heads = new PriorityQueue<>(Comparator.comparing(Head::item, order));
        for (Run run : sorted) {
            readNext(
                    new DataInputStream(new BufferedInputStream(
                            Channels.newInputStream(run.file().position(0)))),
                    heads);
        }
        for (Head<T> head = heads.poll(); head != null; head = heads.poll()) {
            sink.accept(head.item());
            readNext(head.rest(), heads);
        }
    }

    private void readNext(DataInput run, PriorityQueue<Head<T>> heads) throws IOException {
        if (run.readBoolean()) {
            heads.add(new Head<>(codec.read(run), run));
        }
    }

    @Override
    public void close() throws IOException {
        close(runs);
    }

    private static void close(List<Run> runs) throws IOException {
        for (Run run : runs) {
            run.file().close();
        }
    }
}
