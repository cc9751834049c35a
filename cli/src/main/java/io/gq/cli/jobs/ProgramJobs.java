package io.gq.cli.jobs;

import io.gq.client.jobs.JobFailedException;
import io.gq.client.jobs.JobHandler;
import io.gq.client.jobs.RunningJob;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * Runs a shell command for each job. The payload is its input, its exit code decides the outcome, and the end of its
 * output is the result or the cause of the failure.
 */
final class ProgramJobs implements JobHandler {

    /** With the exit code, it fits a cause, and it fits a result below feature level 4. */
    static final int SHORT_OUTPUT_BYTES = 3_900;

    /** A background process may keep the output open after the command has exited. */
    private static final long OUTPUT_WAIT_MS = 1_000;

    private final ProgramSupervisor supervisor;
    private final String command;
    private final String queue;
    private final List<Integer> noRetryCodes;
    private final int resultBytesMax;

    ProgramJobs(
            ProgramSupervisor supervisor,
            String command,
            String queue,
            List<Integer> noRetryCodes,
            int resultBytesMax) {
        this.supervisor = supervisor;
        this.command = command;
        this.queue = queue;
        this.noRetryCodes = noRetryCodes;
        this.resultBytesMax = resultBytesMax;
    }

    @Override
    public String handle(RunningJob job) throws IOException, InterruptedException, JobFailedException {
        return run(job.payload(), JobEnvironment.of(job, queue));
    }

    String run(ByteBuffer payload, Map<String, String> environment)
            throws IOException, InterruptedException, JobFailedException {
        ProgramSupervisor.Program program = supervisor.start(command, environment);
        Process process = program.process();
        OutputTail tail = new OutputTail(resultBytesMax);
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
        if (code == 0) {
            return tail.text(resultBytesMax);
        }
        String output = tail.text(SHORT_OUTPUT_BYTES);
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

    private static void readTail(Process process, OutputTail tail) {
        try (InputStream output = process.getInputStream()) {
            output.transferTo(tail);
        } catch (IOException e) {
            // The output read so far remains the result.
        }
    }
}
