package io.gq.examples;

import io.gq.client.GqClient;
import io.gq.client.jobs.EnqueueCounts;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.NewJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Enqueues two jobs for each file in this directory, and prints their status. {@link JobWorkerExample} runs them. */
public final class JobsExample {

    static final String QUEUE = "files";
    static final String LINES = "lines";
    static final String CHECKSUM = "checksum";

    private JobsExample() {}

    public static void main(String[] args) throws IOException {
        List<NewJob> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("").toAbsolutePath())) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                found.add(job(LINES, file));
                found.add(job(CHECKSUM, file));
            }
        }
        try (GqClient client = GqClient.connect(args.length > 0 ? args[0] : AdminExample.BOOTSTRAP);
                JobQueue jobs = client.jobs(QUEUE).create(3)) {
            EnqueueCounts counts = jobs.submitAll(found);
            System.out.println(counts.added() + " new, " + counts.known() + " known");
            for (JobStatus job : jobs.status(found.stream().map(NewJob::id).toList())) {
                System.out.println(job.id() + ": " + job.state() + " " + job.result());
            }
        }
    }

    /** The id includes the modification time, so a second run enqueues jobs only for files that have changed. */
    private static NewJob job(String type, Path file) throws IOException {
        String id = type + " " + file.getFileName() + " "
                + Files.getLastModifiedTime(file).toMillis();
        return NewJob.ofText(id, file.toString()).type(type).timeout(Duration.ofMinutes(10));
    }
}
