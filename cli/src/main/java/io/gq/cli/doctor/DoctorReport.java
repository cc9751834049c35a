package io.gq.cli.doctor;

import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The findings of all checks, by the check's name. */
record DoctorReport(Map<String, List<Finding>> checks) {

    static DoctorReport of(Survey survey) {
        Map<String, List<Finding>> checks = new LinkedHashMap<>();
        checks.put("addresses", AddressCheck.addresses(survey));
        checks.put("quorum", RedundancyChecks.quorum(survey));
        checks.put("replicas", RedundancyChecks.replicas(survey));
        checks.put("disks", MachineChecks.disks(survey));
        checks.put("clocks", MachineChecks.clocks(survey));
        checks.put("files", MachineChecks.files(survey));
        checks.put("versions", ConsistencyChecks.versions(survey));
        checks.put("settings", ConsistencyChecks.settings(survey));
        return new DoctorReport(checks);
    }

    DoctorReport with(String check, List<Finding> findings) {
        Map<String, List<Finding>> more = new LinkedHashMap<>(checks);
        more.put(check, findings);
        return new DoctorReport(more);
    }

    int exitCode(boolean strict) {
        boolean failed = strict ? status() != Finding.Severity.OK : status() == Finding.Severity.ERROR;
        return failed ? ExitCodes.UNHEALTHY : ExitCodes.OK;
    }

    /** Skipped checks share their advice at the end, so that they do not bury the problems. */
    String text() {
        StringBuilder text = new StringBuilder();
        Set<String> forSkipped = new TreeSet<>();
        checks.forEach((name, findings) -> {
            if (findings.isEmpty()) {
                text.append(line(name, "ok", ""));
            }
            for (Finding finding : findings) {
                text.append(line(name, finding.severity().label(), finding.problem()));
                if (finding.severity() == Finding.Severity.SKIPPED) {
                    forSkipped.add(finding.action());
                } else {
                    text.append(line("", "", "-> " + finding.action()));
                }
            }
        });
        return forSkipped.isEmpty()
                ? text.toString()
                : text + "\nSome checks were skipped. " + String.join(" ", forSkipped) + "\n";
    }

    JsonObject json() {
        List<JsonObject> all = new ArrayList<>();
        checks.forEach((name, findings) -> {
            all.add(JsonObject.of("check", name)
                    .with("status", worst(findings.stream()).label())
                    .with("findings", findings.stream().map(DoctorReport::json).toList()));
        });
        return JsonObject.of("status", status().label()).with("checks", all);
    }

    private static JsonObject json(Finding finding) {
        return JsonObject.of("severity", finding.severity().label())
                .with("problem", finding.problem())
                .with("action", finding.action());
    }

    private Finding.Severity status() {
        return worst(checks.values().stream().flatMap(List::stream));
    }

    private static Finding.Severity worst(Stream<Finding> findings) {
        return findings.map(Finding::severity).max(Comparator.naturalOrder()).orElse(Finding.Severity.OK);
    }

    private static String line(String check, String status, String text) {
        return "%-10s %-8s %s".formatted(check, status, text).stripTrailing() + "\n";
    }
}
