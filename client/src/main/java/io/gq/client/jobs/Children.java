package io.gq.client.jobs;

import java.util.List;

/**
 * The {@linkplain RunningJob#children children} of a job, which have all ended.
 *
 * @param counts their batch, and how they ended
 * @param jobs in the order in which they were given, with the ids and keys by which {@link JobOperations#status} finds their results
 */
public record Children(BatchCounts counts, List<NewJob> jobs) {

    public Children {
        jobs = List.copyOf(jobs);
    }
}
