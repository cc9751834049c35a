package io.gq.cli.jobs;

import io.gq.client.jobs.NewJob;
import io.gq.core.Tags;
import io.gq.core.queue.JobFormat;
import io.gq.core.record.Debounce;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The binary form in which jobs are spooled. */
final class JobFrames {

    private JobFrames() {}

    static void write(InputJob input, DataOutput out) throws IOException {
        NewJob job = input.job();
        byte[] payload = new byte[job.payload().remaining()];
        job.payload().duplicate().get(payload);
        write(job.id(), out);
        write(payload, out);
        write(job.type(), out);
        out.writeBoolean(job.key() != null);
        if (job.key() != null) {
            write(job.key(), out);
        }
        out.writeLong(job.timeout().toMillis());
        out.writeLong(job.delay().toMillis());
        out.writeByte(job.priority());
        out.writeInt(job.attemptsMax().orElse(0));
        write(Tags.text(job.tags()), out);
        out.writeLong(job.runAt().map(Instant::toEpochMilli).orElse(0L));
        out.writeInt(job.headers().size());
        for (Map.Entry<String, String> header : job.headers().entrySet()) {
            write(header.getKey(), out);
            write(header.getValue(), out);
        }
        out.writeByte(job.backoff().size());
        for (Duration delay : job.backoff()) {
            out.writeLong(delay.toMillis());
        }
        write(job.batch(), out);
        write(job.format().name(), out);
        out.writeLong(job.timeToLive().toMillis());
        write(job.debounce(), out);
        out.writeBoolean(input.replace());
        out.writeBoolean(input.idGenerated());
    }

    static InputJob read(DataInput in) throws IOException {
        String id = text(in);
        ByteBuffer payload = ByteBuffer.wrap(bytes(in));
        String type = text(in);
        String key = in.readBoolean() ? text(in) : null;
        Duration timeout = Duration.ofMillis(in.readLong());
        Duration delay = Duration.ofMillis(in.readLong());
        int priority = in.readByte();
        int attempts = in.readInt();
        List<String> tags = Tags.in(text(in));
        long runAtMs = in.readLong();
        Map<String, String> headers = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            headers.put(text(in), text(in));
        }
        List<Duration> backoff = new ArrayList<>();
        for (int left = in.readByte(); left > 0; left--) {
            backoff.add(Duration.ofMillis(in.readLong()));
        }
        NewJob job = new NewJob(
                id,
                payload,
                type,
                key,
                timeout,
                delay,
                priority,
                attempts == 0 ? OptionalInt.empty() : OptionalInt.of(attempts),
                tags,
                runAtMs == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(runAtMs)),
                headers,
                text(in),
                JobFormat.valueOf(text(in)),
                backoff,
                Duration.ofMillis(in.readLong()),
                debounce(in));
        return new InputJob(job, in.readBoolean(), in.readBoolean());
    }

    private static void write(Optional<Debounce> debounce, DataOutput out) throws IOException {
        out.writeBoolean(debounce.isPresent());
        if (debounce.isPresent()) {
            out.writeLong(debounce.get().waitMs());
            out.writeLong(debounce.get().maxMs().orElse(-1));
        }
    }

    private static Optional<Debounce> debounce(DataInput in) throws IOException {
        if (!in.readBoolean()) {
            return Optional.empty();
        }
        long waitMs = in.readLong();
        long maxMs = in.readLong();
        return Optional.of(new Debounce(waitMs, maxMs < 0 ? OptionalLong.empty() : OptionalLong.of(maxMs)));
    }

    private static void write(String text, DataOutput out) throws IOException {
        write(text.getBytes(StandardCharsets.UTF_8), out);
    }

    private static void write(byte[] bytes, DataOutput out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static byte[] bytes(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return bytes;
    }

    private static String text(DataInput in) throws IOException {
        return new String(bytes(in), StandardCharsets.UTF_8);
    }
}
