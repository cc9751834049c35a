package io.gq.examples;

import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.RunningJob;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Runs both job types of {@link JobsExample} until Ctrl-C. It may start first, and then waits for the queue. */
public final class JobWorkerExample {

    private static final int PIECE_BYTES = 1 << 20;

    private JobWorkerExample() {}

    public static void main(String[] args) {
        try (GqClient client = GqClient.connect(args.length > 0 ? args[0] : AdminExample.BOOTSTRAP);
                JobQueue jobs = client.jobs(JobsExample.QUEUE);
                JobWorker worker = jobs.worker()
                        .concurrency(2)
                        .handle(JobsExample.LINES, JobWorkerExample::lines)
                        .handle(JobsExample.CHECKSUM, JobWorkerExample::checksum)
                        .build()) {
            CtrlC.drains(worker::drain);
            worker.run();
        }
    }

    private static String lines(RunningJob job) throws IOException {
        AtomicLong lines = new AtomicLong();
        read(job, piece -> {
            while (piece.hasRemaining()) {
                if (piece.get() == '\n') {
                    lines.incrementAndGet();
                }
            }
        });
        return lines + " lines";
    }

    private static String checksum(RunningJob job) throws IOException, GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        read(job, digest::update);
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Reports progress. Reading from a channel is interruptible, so a cancellation or timeout stops it. */
    private static void read(RunningJob job, Consumer<ByteBuffer> visitor) throws IOException {
        try (SeekableByteChannel file = Files.newByteChannel(Path.of(job.payloadText()))) {
            ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
            long reported = -1;
            while (file.read(piece) >= 0) {
                visitor.accept(piece.flip());
                piece.clear();
                long percent = 100 * file.position() / file.size();
                if (percent / 10 > reported) {
                    reported = percent / 10;
                    job.progress(percent + " %"); // gq jobs status shows it
                }
            }
        }
    }
}
