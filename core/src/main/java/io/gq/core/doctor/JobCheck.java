package io.gq.core.doctor;

import io.gq.core.queue.UnmatchedJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that the pending jobs of each queue have a worker. */
final class JobCheck {

    private static final int GROUPS_SHOWN_MAX = 5;

    private JobCheck() {}

    static List<Finding> jobs(Survey survey) {
        return survey.unmatchedJobs()
                .map(JobCheck::findings)
                .orElseGet(
                        () -> List.of(
                                Finding.skipped(
                                        "Not checked: whether pending jobs have a worker.",
                                        "Run doctor again when the controller and all partitions have a leader, as a user who may describe the job queues and their topics.")));
    }

    private static List<Finding> findings(Map<String, List<UnmatchedJobs>> byQueue) {
        List<Finding> findings = new ArrayList<>();
        new TreeMap<>(byQueue)
                .forEach((queue, groups) -> groups.stream()
                        .limit(GROUPS_SHOWN_MAX)
                        .forEach(group -> findings.add(Finding.warning(
                                group.describe() + " in queue " + queue + ".",
                                "Start a worker for them, or cancel them. To see what the workers accept, run: gq jobs workers --queue "
                                        + queue))));
        return findings;
    }
}
