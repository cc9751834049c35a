package io.gq.core.doctor;

import java.util.ArrayList;
import java.util.List;

/** Checks that the leaders of tiered partitions can use the object store. */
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
                                "Records stay on the disks until this is resolved. Check the object store and the broker's tiering settings."));
            }
        });
        findings.addAll(survey.missingReports("tiered storage"));
        return findings;
    }
}
