package io.gq.cli.jobs;

import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select a batch. */
final class JobBatchSelection {

    @Parameters(index = "0", paramLabel = "BATCH", description = "Name of the batch.")
    String name = "";

    @Option(names = "--queue", paramLabel = "QUEUE", description = JobsCommand.QUEUE_HELP)
    String queue = JobsCommand.QUEUE_DEFAULT;

    String notFound() {
        return "Batch '" + name + "' was not found in queue " + queue
                + ". No job has joined it, or its jobs ended and their status has expired.";
    }
}
