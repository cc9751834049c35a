package io.gq.cli.jobs;

import io.gq.cli.support.UsageException;
import io.gq.client.jobs.NewJob;
import io.gq.core.Tags;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The jobs of one input. The input is read once, since it may be a pipe or may change, and is spooled to disk so that
 * all of it can be validated before anything is sent.
 */
final class JobFile implements Closeable {

    private static final int IDENTITIES_PER_PASS = 500_000;

    private final String source;
    private final Spool spool;
    private long count;
    private long bytes;

    private interface Visitor {
        /** Returns false to stop. */
        boolean visit(NewJob job, long index, int line);
    }

    /** @param source the input's name in messages */
    JobFile(String source) throws IOException {
        this.source = source;
        this.spool = new Spool();
    }

    /** @throws UsageException naming the line and field of the first error */
    void load(InputStream in) throws IOException {
        try (DuplicateFinder identities = new DuplicateFinder(IDENTITIES_PER_PASS)) {
            JobParser parser = new JobParser(in, source);
            for (NewJob job = parser.next(); job != null; job = parser.next()) {
                write(job, parser.line());
                identities.add(key(job), job.id());
                count++;
                bytes += size(job);
            }
            if (count == 0) {
                throw new UsageException(source + ": no jobs (expected: [{\"id\": \"1\", \"payload\": ...}, ...])");
            }
            OptionalLong repeat = identities.firstRepeat();
            if (repeat.isPresent()) {
                read((job, index, line) -> {
                    if (index == repeat.getAsLong()) {
                        throw JobParser.error(
                                source,
                                line,
                                "Job '" + job.id() + "' has the same id and key as an earlier job in this input.");
                    }
                    return true;
                });
            }
        }
    }

    long count() {
        return count;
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
    void check(Consumer<NewJob> validator) throws IOException {
        read((job, index, line) -> {
            try {
                validator.accept(job);
                return true;
            } catch (IllegalArgumentException e) {
                throw JobParser.error(source, line, String.valueOf(e.getMessage()));
            }
        });
    }

    /** Visits the jobs in input order until the visitor returns false. */
    void forEach(Predicate<NewJob> visitor) throws IOException {
        read((job, index, line) -> visitor.test(job));
    }

    private static String key(NewJob job) {
        return Objects.requireNonNullElse(job.key(), job.id());
    }

    private void write(NewJob job, int line) throws IOException {
        List<ByteBuffer> fields = List.of(
                utf8(job.id()),
                job.payload().duplicate(),
                utf8(job.type()),
                utf8(key(job)),
                utf8(String.join(",", job.tags())));
        int length = 2 * Long.BYTES + 3 * Integer.BYTES;
        for (ByteBuffer field : fields) {
            length += Integer.BYTES + field.remaining();
        }
        byte[] frame = new byte[length];
        ByteBuffer out = ByteBuffer.wrap(frame);
        fields.forEach(field -> out.putInt(field.remaining()).put(field));
        out.putLong(job.timeout().toMillis())
                .putLong(job.delay().toMillis())
                .putInt(job.priority())
                .putInt(job.attemptsMax().orElse(0))
                .putInt(line);
        spool.out().writeInt(length);
        spool.out().write(frame);
    }

    private void read(Visitor visitor) throws IOException {
        DataInputStream frames = spool.rewind();
        for (long index = 0; index < count; index++) {
            byte[] frame = new byte[frames.readInt()];
            frames.readFully(frame);
            ByteBuffer in = ByteBuffer.wrap(frame);
            String id = text(in);
            ByteBuffer payload = ByteBuffer.wrap(field(in));
            String type = text(in);
            String key = text(in);
            List<String> tags = Tags.in(text(in));
            Duration timeout = Duration.ofMillis(in.getLong());
            Duration delay = Duration.ofMillis(in.getLong());
            int priority = in.getInt();
            int attempts = in.getInt();
            NewJob job = new NewJob(
                    id,
                    payload,
                    type,
                    key,
                    timeout,
                    delay,
                    priority,
                    attempts == 0 ? OptionalInt.empty() : OptionalInt.of(attempts),
                    tags);
            if (!visitor.visit(job, index, in.getInt())) {
                return;
            }
        }
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] field(ByteBuffer in) {
        byte[] field = new byte[in.getInt()];
        in.get(field);
        return field;
    }

    private static String text(ByteBuffer in) {
        return new String(field(in), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        spool.close();
    }
}
