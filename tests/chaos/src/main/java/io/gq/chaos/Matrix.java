package io.gq.chaos;

import io.gq.testing.history.HistoryReport.Verdict;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Runs cell by cell, each with a cluster of its own. A cell that has its file in the directory is done. */
final class Matrix {

    /**
     * One run.
     *
     * @param name of its file
     * @param seconds how long faults are injected; 0: each kind once
     */
    record Cell(String name, List<FaultKind> kinds, Set<RunOption> options, int seconds) {
        Cell {
            kinds = List.copyOf(kinds);
            options = Set.copyOf(options);
        }

        Cell(String name, List<FaultKind> kinds, int seconds) {
            this(name, kinds, Set.of(), seconds);
        }
    }

    /** A run that may be interrupted. */
    interface Runner {
        ChaosReport run(ChaosPlan plan) throws InterruptedException;
    }

    private final List<Cell> cells;
    private final Path dir;
    private final PrintStream out;

    Matrix(List<Cell> cells, Path dir, PrintStream out) {
        this.cells = List.copyOf(cells);
        this.dir = dir;
        this.out = out;
    }

    /**
     * In few clusters, because to make and to judge one takes as long as several faults. Without the kinds that strike in several steps, and with one
     * kind of damage for each kind of file.
     */
    static List<Cell> shortCells() {
        return List.of(
                once(
                        "links-disks",
                        Set.of(),
                        "partition",
                        "partition-one-way",
                        "isolate-leader",
                        "bridge",
                        "flapping",
                        "slow-link",
                        "clock-jump",
                        "topic-churn",
                        "disk-full",
                        "disk-stall",
                        "fsync-error",
                        "power-loss"),
                once(
                        "processes-files",
                        Set.of(RunOption.FOUR_LOOPS, RunOption.AMQP),
                        "kill",
                        "pause",
                        "pause-all",
                        "starve",
                        "kill-all",
                        "pause-kill",
                        "power-loss-all",
                        "segment-flip",
                        "log-zero",
                        "wal-truncate",
                        "meta-truncate",
                        "wipe"));
    }

    /** Each kind for so long, the pairs that are known to find more, and the options with the faults that matter most to them. */
    static List<Cell> longCells(int seconds) {
        List<Cell> cells = new ArrayList<>();
        for (FaultKind kind : FaultKind.values()) {
            if (!kind.needsFiveBrokers()) {
                cells.add(new Cell(kind.label(), List.of(kind), kind.runsAlone() ? 0 : seconds));
            }
        }
        cells.add(pair(seconds, "kill", "partition"));
        cells.add(pair(seconds, "kill", "power-loss"));
        cells.add(pair(seconds, "pause", "kill"));
        cells.add(pair(seconds, "disk-full", "kill"));
        cells.add(pair(seconds, "topic-churn", "partition"));
        cells.add(new Cell("all", RunOption.faults(Set.of()), 2 * seconds));
        Set<RunOption> fourLoops = Set.of(RunOption.FOUR_LOOPS);
        cells.add(new Cell("four-loops", RunOption.faults(fourLoops), fourLoops, 2 * seconds));
        cells.add(with("secure", seconds, "secure,checkpoints,backup,lean", "fsync-error,disk-full,kill,pause,wipe"));
        cells.add(with(
                "five-brokers", seconds, "five-brokers,checkpoints,lean", "controller-quorum,partition-quorum,kill"));
        cells.add(with("idle", seconds, "idle", "kill,pause,power-loss-all"));
        cells.add(with(
                "features",
                seconds,
                "routes,half-messages,kafka-transactions,backup,lean",
                "kill,pause,power-loss,disk-full"));
        cells.add(with("amqp", seconds, "amqp,lean", "kill,pause,partition,power-loss-all,disk-full"));
        cells.add(with("tiered", seconds, "tiered", "kill,pause,power-loss,disk-full,wipe"));
        cells.add(with(
                "all-options",
                2 * seconds,
                "secure,checkpoints,five-brokers,idle,routes,half-messages,kafka-transactions,backup,lean",
                "kill,pause,disk-full,controller-quorum,partition-quorum"));
        cells.add(with(
                "soak",
                21 * seconds,
                "resources,short-lived,secure,checkpoints,routes,half-messages,kafka-transactions,backup,tiered",
                "topic-churn,pause"));
        return cells;
    }

    /** Takes the options and faults as {@code --with} and {@code --faults} do. */
    private static Cell with(String name, int seconds, String options, String faults) {
        List<FaultKind> kinds =
                Arrays.stream(faults.split(",")).map(FaultKind::of).toList();
        return new Cell(name, kinds, RunOption.of(List.of(options.split(","))), seconds);
    }

    private static Cell once(String name, Set<RunOption> options, String... labels) {
        return new Cell(name, Arrays.stream(labels).map(FaultKind::of).toList(), options, 0);
    }

    private static Cell pair(int seconds, String first, String second) {
        return new Cell(first + "+" + second, List.of(FaultKind.of(first), FaultKind.of(second)), seconds);
    }

    /**
     * Runs the remaining cells, prints the table, and returns the exit code of the worst cell. A cell whose faults this machine cannot inject
     * does not count, unless all are like that.
     */
    int run(Function<Cell, ChaosPlan> plans, Runner runner) throws InterruptedException {
        MatrixTable table = new MatrixTable();
        Set<Verdict> verdicts = EnumSet.noneOf(Verdict.class);
        for (Cell cell : cells) {
            Path file = dir.resolve(cell.name() + ".json");
            if (!Files.exists(file)) {
                out.println("== cell " + cell.name());
                ChaosPlan plan = plans.apply(cell);
                ChaosReport report = print(runner.run(plan));
                if (report.deservesRetry()) {
                    out.println("== cell " + cell.name() + ": inconclusive, running it again");
                    WorkDirectory.setAside(plan.dir());
                    report = print(runner.run(plans.apply(cell)));
                }
                store(file, report.json(cell.name()));
            } else {
                out.println("== cell " + cell.name() + ": done before");
            }
            table.add(read(file)).ifPresent(verdicts::add);
        }
        out.println();
        out.print(table.markdown());
        return ChaosCommand.exitCode(worst(verdicts));
    }

    private ChaosReport print(ChaosReport report) {
        report.troubles().forEach(trouble -> out.println("trouble: " + trouble));
        if (report.history() != null && report.verdict() != Verdict.PASSED) {
            out.println(report.history().describe());
        }
        out.println(report.line());
        return report;
    }

    private static Verdict worst(Set<Verdict> verdicts) {
        if (verdicts.contains(Verdict.FAILED)) {
            return Verdict.FAILED;
        }
        return verdicts.equals(Set.of(Verdict.PASSED)) ? Verdict.PASSED : Verdict.INCONCLUSIVE;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void store(Path file, String json) {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Path part = file.resolveSibling(file.getFileName() + ".part");
            Files.writeString(part, json + "\n");
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
