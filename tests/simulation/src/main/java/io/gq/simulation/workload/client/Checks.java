package io.gq.simulation.workload.client;

import io.gq.simulation.workload.Stage;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.History;
import io.gq.testing.history.HistoryChecker;
import io.gq.testing.history.HistoryConfig;
import io.gq.testing.history.HistoryReport;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Assertions that fail a run. */
public final class Checks {

    /** The base for a history that has only a feature's own events. */
    public static final History NO_APPENDS = new History(List.of(), List.of(), List.of(), List.of());

    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private Checks() {}

    /** @param message a format in which each {@code %s} stands for an argument */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    public static void require(boolean condition, String message, @Nullable Object... arguments) {
        if (!condition) {
            throw new AssertionError(String.format(Locale.ROOT, message, arguments));
        }
    }

    /** Applies the history rules. A history that proves nothing fails too, because {@code verify} can always add to it. */
    public static void history(Stage stage, String workload, History history) {
        HistoryReport report = judge(history);
        if (report.verdict() != HistoryReport.Verdict.PASSED) {
            throw new AssertionError(workload + ": " + report.describe());
        }
        if (report.unknownButThere() > 0) {
            stage.reached("produce: unacknowledged record was stored");
        }
        stage.note(workload + ": history passed");
    }

    public static HistoryReport judge(History history) {
        HistoryConfig config =
                HistoryConfig.strict().withAcknowledgedMin(history.appends().isEmpty() ? 0 : 1);
        return new HistoryChecker(config).check(history);
    }

    /** Like {@link #history}, for a check that runs apart from the history rules. */
    public static void passed(Stage stage, String workload, CheckResult result) {
        require(
                result.verdict() == HistoryReport.Verdict.PASSED,
                "%s: %s %s",
                workload,
                result.findings(),
                result.doubts());
        stage.note(workload + ": check passed");
    }

    /** Repeats a step until it returns true, and fails if the cluster does not get there although the faults are over. */
    public static void eventually(Stage stage, Supplier<String> goal, BooleanSupplier step) {
        long deadlineNs = stage.nanoTime() + PROGRESS_TIMEOUT.toNanos();
        while (!step.getAsBoolean()) {
            if (stage.nanoTime() >= deadlineNs) {
                throw new AssertionError("No progress in " + PROGRESS_TIMEOUT + " while waiting until " + goal.get());
            }
            stage.pause(POLL_INTERVAL);
        }
    }
}
