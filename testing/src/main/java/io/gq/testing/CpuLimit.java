package io.gq.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A control group that gives one process a share of a core, as a container's CPU limit does. */
public final class CpuLimit implements AutoCloseable {

    private static final Path VERSION_2 = Path.of("/sys/fs/cgroup");
    private static final Path VERSION_1 = VERSION_2.resolve("cpu");
    private static final int PERIOD_US = 100_000;

    private final boolean version1 = Files.exists(VERSION_1.resolve("cpu.cfs_quota_us"));
    private final Path root = version1 ? VERSION_1 : VERSION_2;
    private final Path group;
    private Path home = root;

    /** @throws UncheckedIOException if this machine does not allow it */
    public CpuLimit(int node, double cores) {
        group = root.resolve("gq-limit-" + ProcessHandle.current().pid() + "-" + node);
        long quotaUs = Math.round(cores * PERIOD_US);
        try {
            Files.createDirectories(group);
            if (version1) {
                Files.writeString(group.resolve("cpu.cfs_period_us"), Integer.toString(PERIOD_US));
                Files.writeString(group.resolve("cpu.cfs_quota_us"), Long.toString(quotaUs));
            } else {
                Files.writeString(group.resolve("cpu.max"), quotaUs + " " + PERIOD_US);
            }
        } catch (IOException e) {
            group.toFile().delete();
            throw new UncheckedIOException("cannot create " + group + ": " + e, e);
        }
    }

    public void add(long pid) {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/cgroup"))) {
                String[] fields = line.split(":", 3);
                Path current = root.resolve(fields[2].substring(1));
                if (List.of(fields[1].split(",", -1)).contains(version1 ? "cpu" : "") && Files.isDirectory(current)) {
                    home = current;
                }
            }
            Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot move process " + pid + " to " + group + ": " + e, e);
        }
    }

    /** Returns the process to the group that it came from. */
    @Override
    public void close() {
        try {
            for (String pid : Files.readAllLines(group.resolve("cgroup.procs"))) {
                Files.writeString(home.resolve("cgroup.procs"), pid);
            }
            Files.delete(group);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + group + ": " + e, e);
        }
    }
}
