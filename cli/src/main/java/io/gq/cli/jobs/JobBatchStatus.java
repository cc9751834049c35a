package io.gq.cli.jobs;

import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.JobBatch;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import java.util.Optional;

/**
 * The state of a batch.
 *
 * @param completion present once the batch is sealed
 */
record JobBatchStatus(BatchCounts counts, Optional<JobStatus> completion) {

    static JobBatchStatus read(JobBatch batch) {
        // In this order, a completion job that has started never appears beside counts from before the end.
        Optional<JobStatus> completion = batch.completion();
        return new JobBatchStatus(batch.counts(), completion);
    }

    boolean exists() {
        return counts.total() > 0 || completion.isPresent();
    }

    boolean ended() {
        return counts.open() == 0
                && completion.map(job -> job.state().terminal()).orElse(true);
    }

    boolean succeeded() {
        return counts.completed() == counts.total()
                && completion.map(job -> job.state() == JobState.COMPLETED).orElse(true);
    }

    JsonObject json(String queue) {
        return JsonObject.of("queue", queue)
                .with("batch", counts.batch())
                .with("sealed", completion.isPresent())
                .with("open", counts.open())
                .with("completed", counts.completed())
                .with("dead", counts.dead())
                .with("cancelled", counts.cancelled())
                .with("completion", completion.map(JobText::json).orElse(null));
    }

    /** The broker names the batch of a job's children, which needs no seal. */
    private String kind() {
        if (completion.isPresent()) {
            return "sealed";
        }
        return counts.batch().startsWith("children-") ? "the children of a job" : "not sealed";
    }

    String text() {
        Table table = new Table("OPEN", "COMPLETED", "DEAD", "CANCELLED")
                .row(counts.open(), counts.completed(), counts.dead(), counts.cancelled());
        return "batch " + counts.batch() + ": " + kind() + "\n" + table.text()
                + completion.map(job -> "\n" + JobText.text(job)).orElse("");
    }
}
