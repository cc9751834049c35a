package io.gq.testing.history;

import java.util.List;
import java.util.stream.Collectors;

/** What a consumer group did: no record is passed over, whoever reads, and what is committed never goes back. */
final class GroupCheck {

    private GroupCheck() {}

    static void run(PartitionEvidence evidence, FinalLog log, Findings findings) {
        evidence.groupSteps.stream()
                .collect(Collectors.groupingBy(GroupStep::group))
                .values()
                .forEach(steps -> checkGroup(steps, evidence, log, findings));
    }

    private static void checkGroup(List<GroupStep> steps, PartitionEvidence evidence, FinalLog log, Findings findings) {
        long delivered = log.dump().startOffset(); // all before it
        long committed = 0;
        for (GroupStep step : steps) {
            int missing = log.rowAtOrAfter(delivered);
            if (missing < log.size() && log.offset(missing) < step.offset()) {
                findings.add(
                        FindingKind.GROUP_SKIP,
                        evidence,
                        log.offset(missing),
                        step + " though '" + log.value(missing) + "' was not delivered before");
            }
            if (step.kind() == GroupStep.Kind.DELIVERED) {
                delivered = Math.max(delivered, step.offset() + 1);
            } else {
                delivered = Math.max(delivered, step.offset()); // told once
                if (step.offset() < committed) {
                    findings.add(
                            FindingKind.GROUP_COMMIT_BACK,
                            evidence,
                            step.offset(),
                            step + " after " + committed + " was");
                }
                committed = step.offset();
            }
        }
    }
}
