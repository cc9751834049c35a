package io.gq.cli.jobs;

import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.jobs.NewJob;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The jobs of one input. The input is read once, since it may be a pipe or may change, and is spooled to disk so that
 * all of it can be validated before anything is sent.
 */
final class JobFile implements Closeable {

    static final String STDIN = "-";

    private static final int IDENTITIES_PER_PASS = 500_000;
    private static final int GENERATED_IDS_MAX = 1_000;

    private final String file;
    private final String source;
    private final Spool spool;
    private final List<String> generatedIds = new ArrayList<>();
    private long count;
    private long withoutId;
    private long bytes;
    private boolean replaces;
    private boolean namesBatch;
    private boolean debounces;

    private interface Visitor {
        /** Returns false to stop. */
        boolean visit(InputJob input, long index, int line);
    }

    /** @param file a path, or {@link #STDIN} */
    JobFile(String file) throws IOException {
        this.file = file;
        this.source = file.equals(STDIN) ? "stdin" : file;
        this.spool = new Spool();
    }

    /** Opens and loads the input. */
    void load(Terminal terminal, Consumer<String> remarks) throws IOException {
        if (file.equals(STDIN)) {
            if (terminal.answering()) {
                remarks.accept("Reading jobs from standard input; finish with Ctrl-D.");
            }
            load(terminal.in());
        } else if (Files.isDirectory(Path.of(file))) {
            throw new UsageException("--file: " + file + " (expected: a file, not a directory)");
        } else {
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                load(in);
            }
        }
    }

    /** @throws UsageException naming the line and field of the first error */
    void load(InputStream in) throws IOException {
        try (DuplicateFinder identities = new DuplicateFinder(IDENTITIES_PER_PASS)) {
            JobParser parser = new JobParser(in, source);
            for (InputJob input = parser.next(); input != null; input = parser.next()) {
                add(input, parser.line());
                NewJob job = input.job();
                identities.add(Objects.requireNonNullElse(job.key(), job.id()), job.id());
            }
            if (count == 0) {
                throw new UsageException(source + ": no jobs (expected: [{\"id\": \"1\", \"payload\": ...}, ...])");
            }
            OptionalLong repeat = identities.firstRepeat();
            if (repeat.isPresent()) {
                read((input, index, line) -> {
                    if (index == repeat.getAsLong()) {
                        throw JobParser.error(
                                source,
                                line,
                                "Job '" + input.job().id()
                                        + "' has the same id and key as an earlier job in this input.");
                    }
                    return true;
                });
            }
        }
    }

    private void add(InputJob input, int line) throws IOException {
        JobFrames.write(input, spool.out());
        spool.out().writeInt(line);
        count++;
        bytes += size(input.job());
        replaces |= input.replace();
        namesBatch |= !input.job().batch().isEmpty();
        debounces |= input.job().debounce().isPresent();
        if (input.idGenerated() && ++withoutId <= GENERATED_IDS_MAX) {
            generatedIds.add(input.job().id());
        }
    }

    long count() {
        return count;
    }

    /** Returns the number of jobs whose id was generated. */
    long withoutId() {
        return withoutId;
    }

    /** Returns the first {@value #GENERATED_IDS_MAX} generated ids, in input order. */
    List<String> generatedIds() {
        return List.copyOf(generatedIds);
    }

    /** Returns whether any job asks to replace a cancelled one. */
    boolean replaces() {
        return replaces;
    }

    boolean namesBatch() {
        return namesBatch;
    }

    boolean debounces() {
        return debounces;
    }

    /** Returns the sum of {@link #size} over all jobs. */
    long bytes() {
        return bytes;
    }

    /** Returns a job's approximate size, for showing progress. */
    static long size(NewJob job) {
        return (long) job.id().length() + job.payload().remaining();
    }

    /** Applies a check that throws {@link IllegalArgumentException}, and adds the line number to its message. */
    void check(Consumer<InputJob> validator) throws IOException {
        read((input, index, line) -> {
            try {
                validator.accept(input);
                return true;
            } catch (IllegalArgumentException e) {
                throw JobParser.error(source, line, String.valueOf(e.getMessage()));
            }
        });
    }

    /** Visits the jobs in input order until the visitor returns false. */
    void forEach(Predicate<InputJob> visitor) throws IOException {
        read((input, index, line) -> visitor.test(input));
    }

    private void read(Visitor visitor) throws IOException {
        DataInputStream frames = spool.rewind();
        for (long index = 0; index < count; index++) {
            if (!visitor.visit(JobFrames.read(frames), index, frames.readInt())) {
                return;
            }
        }
    }

    @Override
    public void close() throws IOException {
        spool.close();
    }
}
