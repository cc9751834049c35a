package io.gq.core.doctor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Checks the clocks, disks, processors and file limits of the brokers' machines. */
final class MachineChecks {

    private static final long SKEW_WARNING_MS = 1_000;
    /** Brokers suspend time-based retention beyond this difference. */
    private static final long SKEW_ERROR_MS = 300_000;

    private static final int DISK_FREE_PERCENT_MIN = 10;
    private static final int CPU_WAIT_PERCENT_MAX = 25;
    private static final int FILES_USED_PERCENT_MAX = 80;
    /** Enough for the default server.connections_max, plus segments. */
    private static final long FILES_MIN = 16_384;

    private static final Set<String> UNSAFE_FILE_SYSTEMS = Set.of("tmpfs", "ramfs", "nfs", "nfs4", "cifs", "smbfs");
    private static final String FREE_SPACE =
            "Grow the volume or the quota, or shorten retention (local_retention_ms for a tiered topic); see gq-admin list-topics --size.";

    private MachineChecks() {}

    static List<Finding> clocks(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        List<Inspection> sorted = survey.inspected().values().stream()
                .sorted(Comparator.comparingLong(report -> report.clock().aheadMs()))
                .toList();
        if (!sorted.isEmpty()) {
            Inspection median = sorted.get(sorted.size() / 2);
            for (Inspection report : sorted) {
                long aheadMs = report.clock().aheadMs() - median.clock().aheadMs();
                long provenMs = Math.abs(aheadMs)
                        - report.clock().uncertaintyMs()
                        - median.clock().uncertaintyMs();
                if (provenMs > SKEW_WARNING_MS) {
                    findings.add(new Finding(
                            provenMs > SKEW_ERROR_MS ? Finding.Severity.ERROR : Finding.Severity.WARNING,
                            skew(report.node(), aheadMs, "broker " + median.node()),
                            "Synchronize the clocks with NTP. Retention, delays and deduplication depend on them."));
                }
            }
            if (Math.abs(median.clock().aheadMs()) - median.clock().uncertaintyMs() > SKEW_WARNING_MS) {
                findings.add(Finding.warning(
                        skew(median.node(), median.clock().aheadMs(), survey.observer()),
                        "Synchronize the clocks of clients and brokers with NTP."));
            }
        }
        findings.addAll(survey.missingReports("the clock"));
        return findings;
    }

    private static String skew(int node, long aheadMs, String other) {
        return String.format(
                Locale.ROOT,
                "The clock of broker %d is %.1f s %s that of %s.",
                node,
                Math.abs(aheadMs) / 1000.0,
                aheadMs > 0 ? "ahead of" : "behind",
                other);
    }

    static List<Finding> disks(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        survey.inspected().forEach((node, report) -> {
            Inspection.Disk disk = report.disk();
            String subject = "The disk of broker " + node;
            String space = "%d of %d MB are free, and the reserve is %d MB."
                    .formatted(disk.freeBytes() >> 20, disk.totalBytes() >> 20, disk.reserveBytes() >> 20);
            if (disk.state().equals("UNWRITABLE")) {
                findings.add(Finding.error(
                        subject + " is not writable.",
                        "Check the permissions of data_dir, the mount, free inodes and the kernel log."));
            } else if (disk.state().equals("FULL")) {
                findings.add(Finding.error(subject + " is full: " + space, FREE_SPACE));
            } else if (disk.freeBytes() - disk.reserveBytes() < disk.totalBytes() / 100 * DISK_FREE_PERCENT_MIN) {
                findings.add(Finding.warning(subject + " is nearly full: " + space, FREE_SPACE));
            }
            if (UNSAFE_FILE_SYSTEMS.contains(disk.fileSystem())) {
                findings.add(Finding.warning(
                        "Broker " + node + " stores its data on " + disk.fileSystem() + ".",
                        "Put data_dir on an ext4 or XFS volume that honours fsync."));
            }
        });
        survey.fullDisks()
                .forEach(node -> findings.add(Finding.error("The disk of broker " + node + " is full.", FREE_SPACE)));
        findings.addAll(survey.missingReports("the free space"));
        return findings;
    }

    static List<Finding> cpu(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        survey.inspected().forEach((node, report) -> {
            if (report.cpuWaitPercent() > CPU_WAIT_PERCENT_MAX) {
                findings.add(Finding.warning(
                        "Broker %d lacks CPU: it waited for a processor for %d %% of the last minute."
                                .formatted(node, report.cpuWaitPercent()),
                        "Raise its CPU limit, move other processes off its machine, or add brokers."));
            }
        });
        findings.addAll(survey.missingReports("the CPU"));
        return findings;
    }

    static List<Finding> files(Survey survey) {
        List<Finding> findings = new ArrayList<>();
        String action = "Raise the limit (LimitNOFILE in systemd, or ulimit -n) and restart the broker.";
        survey.inspected().forEach((node, report) -> {
            if (report.filesMax() <= 0) {
                findings.add(
                        Finding.skipped("Broker " + node + " reports no limit on open files.", "Check it by hand."));
            } else if (100 * report.filesOpen() / report.filesMax() >= FILES_USED_PERCENT_MAX) {
                findings.add(Finding.error(
                        "Broker %d has %d of at most %d files open."
                                .formatted(node, report.filesOpen(), report.filesMax()),
                        action));
            } else if (report.filesMax() < FILES_MIN) {
                findings.add(Finding.warning(
                        "Broker %d may open only %d files; at least %d are recommended."
                                .formatted(node, report.filesMax(), FILES_MIN),
                        action));
            }
        });
        findings.addAll(survey.missingReports("the open files"));
        return findings;
    }
}
