package io.gq.cli.jobs;

import io.gq.client.jobs.JobFailedException;
import io.gq.client.jobs.JobHandler;
import io.gq.client.jobs.RunningJob;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Does a job by a program of its own: the payload is its input, its exit code decides, and the end of its output is the result. An interrupt ends it
 * together with all that it has started.
 */
final class ProgramJobs implements JobHandler {

    private static final int KEPT_MAX = 3_900;
    private static final long OUTPUT_WAIT_MS = 1_000;

    private final String command;
    private final boolean ownGroup = onPath("setsid");

    /** @param command for the shell */
    ProgramJobs(String command) {
        this.command = command;
    }

    private static boolean onPath(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(folder -> new File(folder, program).canExecute());
    }

    @Override
    public String handle(RunningJob job) throws IOException, InterruptedException, JobFailedException {
        List<String> line = new ArrayList<>(ownGroup ? List.of("setsid") : List.of());
        line.addAll(List.of("sh", "-c", command));
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().put("GQ_JOB_ID", job.id());
        builder.environment().put("GQ_JOB_TYPE", job.type());
        builder.environment().put("GQ_JOB_ATTEMPT", Integer.toString(job.attempt()));
        Process process = builder.start();
        inBackground(() -> write(job.payload(), process));
        CompletableFuture<String> output = new CompletableFuture<>();
        inBackground(() -> output.complete(lastOf(process)));
        try {
            int code = process.waitFor();
            String told = told(output);
            if (code != 0) {
                throw new JobFailedException("exit code " + code + (told.isEmpty() ? "" : ": " + told));
            }
            return told;
        } catch (InterruptedException e) {
            end(process);
            throw e;
        }
    }

    private static void inBackground(Runnable task) {
        Thread thread = new Thread(task, "gq-job-program");
        thread.setDaemon(true);
        thread.start();
    }

    private static void write(ByteBuffer payload, Process process) {
        byte[] bytes = new byte[payload.remaining()];
        payload.duplicate().get(bytes);
        try (OutputStream input = process.getOutputStream()) {
            input.write(bytes);
        } catch (IOException e) {
            // it does not want to know more
        }
    }

    private static String lastOf(Process process) {
        byte[] kept = new byte[0];
        byte[] buffer = new byte[KEPT_MAX];
        try (InputStream output = process.getInputStream()) {
            for (int read = output.read(buffer); read >= 0; read = output.read(buffer)) {
                int before = Math.min(kept.length, KEPT_MAX - read);
                byte[] joined = Arrays.copyOfRange(kept, kept.length - before, kept.length + read);
                System.arraycopy(buffer, 0, joined, before, read);
                kept = joined;
            }
        } catch (IOException e) {
            // what came until then
        }
        return new String(kept, StandardCharsets.UTF_8).strip();
    }

    /** What it has left running may hold its output open. */
    private static String told(CompletableFuture<String> output) throws InterruptedException {
        try {
            return output.get(OUTPUT_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return "";
        }
    }

    private void end(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        if (ownGroup) {
            try {
                Process unused = new ProcessBuilder("kill", "-KILL", "--", "-" + process.pid())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
            } catch (IOException e) {
                // the ones that were found are dead
            }
        }
    }
}
