package io.gq.core.doctor;

import io.gq.core.security.SecurityAdminService;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The findings of all checks, in the order in which they are shown. */
public record DoctorReport(List<Check> checks) {

    public record Check(String name, List<Finding> findings) {
        public Finding.Severity status() {
            return worst(findings.stream().map(Finding::severity));
        }
    }

    /** @param security called only if the survey has the cluster's metadata; may throw a {@link io.gq.core.BrokerException} */
    public static DoctorReport of(Survey survey, Supplier<SecurityAdminService.Status> security) {
        return new DoctorReport(List.of(
                new Check("addresses", AddressCheck.addresses(survey)),
                new Check("quorum", RedundancyChecks.quorum(survey)),
                new Check("replicas", RedundancyChecks.replicas(survey)),
                new Check("racks", RackCheck.racks(survey)),
                new Check("disks", MachineChecks.disks(survey)),
                new Check("tiering", TieringCheck.tiering(survey)),
                new Check("jobs", JobCheck.jobs(survey)),
                new Check("clocks", MachineChecks.clocks(survey)),
                new Check("cpu", MachineChecks.cpu(survey)),
                new Check("files", MachineChecks.files(survey)),
                new Check("versions", ConsistencyChecks.versions(survey)),
                new Check("settings", ConsistencyChecks.settings(survey)),
                new Check(
                        "security",
                        survey.cluster().isEmpty() ? Survey.missingMetadata() : SecurityCheck.check(security))));
    }

    public Finding.Severity status() {
        return worst(checks.stream().map(Check::status));
    }

    private static Finding.Severity worst(Stream<Finding.Severity> severities) {
        return severities.max(Comparator.naturalOrder()).orElse(Finding.Severity.OK);
    }
}
