package io.gq.core.doctor;

import java.util.ArrayList;
import java.util.List;

/** Checks that the replicas of tiered partitions can use the object store. */
final class TieringCheck {

    private TieringCheck() {}

    static List<Finding> tiering(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        survey.inspected().forEach((node, report) -> {
            Inspection.TieringFailure failure = report.tiering();
            if (failure != null) {
                findings.add(
                        Finding.error(
                                "Tiered storage fails on broker " + node + " for " + Finding.list(failure.partitions())
                                        + ". " + failure.cause()
                                        + (failure.cause().endsWith(".") ? "" : "."),
                                "Check the object store and the broker's tiering settings. To find missing or corrupt objects, run: gq-admin verify TOPIC --read-objects"));
            }
        });
        findings.addAll(survey.missingReports("tiered storage"));
        return findings;
    }
}
