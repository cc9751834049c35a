package io.gq.cli.jobs;

import io.gq.client.jobs.JobFailedException;
import io.gq.client.jobs.JobHandler;
import io.gq.client.jobs.RunningJob;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs a shell command for each job. The payload is its input, its exit code decides the outcome, and the end of its
 * output is the result or the cause of the failure.
 */
final class ProgramJobs implements JobHandler {

    private static final int KEPT_MAX = 3_900;
    /** A background process may keep the output open after the command has exited. */
    private static final long OUTPUT_WAIT_MS = 1_000;

    private final ProgramSupervisor supervisor;
    private final String command;
    private final String queue;
    private final List<Integer> noRetryCodes;

    ProgramJobs(ProgramSupervisor supervisor, String command, String queue, List<Integer> noRetryCodes) {
        this.supervisor = supervisor;
        this.command = command;
        this.queue = queue;
        this.noRetryCodes = noRetryCodes;
    }

    @Override
    public String handle(RunningJob job) throws IOException, InterruptedException, JobFailedException {
        // Keys may be binary or very long, which the environment cannot hold.
        String key = JobText.shortened(job.key(), KEPT_MAX).replace("\0", "");
        return run(
                job.payload(),
                Map.of(
                        "GQ_JOB_ID",
                        job.id(),
                        "GQ_JOB_KEY",
                        key,
                        "GQ_JOB_TYPE",
                        job.type(),
                        "GQ_JOB_QUEUE",
                        queue,
                        "GQ_JOB_ATTEMPT",
                        Integer.toString(job.attempt())));
    }

    String run(ByteBuffer payload, Map<String, String> environment)
            throws IOException, InterruptedException, JobFailedException {
        ProgramSupervisor.Program program = supervisor.start(command, environment);
        Process process = program.process();
        AtomicReference<byte[]> tail = new AtomicReference<>(new byte[0]);
        inBackground(() -> write(payload, process));
        Thread reader = inBackground(() -> readTail(process, tail));
        int code;
        try {
            code = process.waitFor();
        } catch (InterruptedException e) {
            supervisor.kill(program);
            throw e;
        }
        supervisor.release(program);
        reader.join(OUTPUT_WAIT_MS);
        String output = decode(tail.get());
        if (code == 0) {
            return output;
        }
        String cause = "exit code " + code + (output.isEmpty() ? "" : ": " + output);
        throw noRetryCodes.contains(code) ? JobFailedException.permanent(cause) : new JobFailedException(cause);
    }

    private static Thread inBackground(Runnable task) {
        Thread thread = new Thread(task, "gq-job-program");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void write(ByteBuffer payload, Process process) {
        byte[] bytes = new byte[payload.remaining()];
        payload.duplicate().get(bytes);
        try (OutputStream input = process.getOutputStream()) {
            input.write(bytes);
        } catch (IOException e) {
            // A program need not read its input.
        }
    }

    private static void readTail(Process process, AtomicReference<byte[]> tail) {
        byte[] buffer = new byte[KEPT_MAX];
        try (InputStream output = process.getInputStream()) {
            for (int read = output.read(buffer); read >= 0; read = output.read(buffer)) {
                byte[] kept = tail.get();
                int before = Math.min(kept.length, KEPT_MAX - read);
                byte[] joined = Arrays.copyOfRange(kept, kept.length - before, kept.length + read);
                System.arraycopy(buffer, 0, joined, before, read);
                tail.set(joined);
            }
        } catch (IOException e) {
            // The output read so far remains the result.
        }
    }

    /** Skips the remainder of a character whose first byte was cut off. */
    private static String decode(byte[] tail) {
        int from = 0;
        while (from < tail.length && (tail[from] & 0xc0) == 0x80) {
            from++;
        }
        return new String(tail, from, tail.length - from, StandardCharsets.UTF_8).strip();
    }
}
