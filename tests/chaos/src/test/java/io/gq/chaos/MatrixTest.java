package io.gq.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.chaos.Injection.Result;
import io.gq.chaos.Matrix.Cell;
import io.gq.testing.history.HistoryReport;
import io.gq.testing.history.HistoryReport.Verdict;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MatrixTest {

    private static final List<Cell> CELLS =
            List.of(new Cell("first", List.of(FaultKind.KILL), 10), new Cell("second", List.of(FaultKind.BRIDGE), 10));

    private final List<FaultKind> ran = new ArrayList<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @Test
    void shouldRunOnlyWhatIsNotDoneWhenStartedAgain(@TempDir Path dir) throws Exception {
        Matrix matrix = matrix(CELLS, dir);
        matrix.run(cell -> plan(cell, dir), this::run);
        assertThat(ran).containsExactly(FaultKind.KILL, FaultKind.BRIDGE);

        java.nio.file.Files.delete(dir.resolve("first.json"));
        ran.clear();
        int exit = matrix.run(cell -> plan(cell, dir), this::run);

        assertThat(ran).containsExactly(FaultKind.KILL);
        assertThat(exit).as("the second cell cannot run on this machine").isZero();
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("| first | 5 | 1 |  | 100 | 2 | 3 | 0 | 0 | 0 | 0 | 0 | 0 | passed |")
                .contains("| second | 0 | 0 | bridge | 100 | 2 | 3 | 0 | 0 | 0 | 0 | 0 | 0 | unavailable |");
    }

    @ParameterizedTest
    @CsvSource({"INJECTED, 0", "NOT_RUN, 3"})
    void shouldRunAnInconclusiveCellOnceMore(Result second, int exitCode, @TempDir Path dir) throws Exception {
        Iterator<Result> results =
                List.of(Result.NOT_RUN, second, Result.INJECTED).iterator();

        int exit = matrix(CELLS, dir).run(cell -> plan(cell, dir), plan -> run(plan, results.next()));

        assertThat(ran).containsExactly(FaultKind.KILL, FaultKind.KILL, FaultKind.BRIDGE);
        assertThat(exit).isEqualTo(exitCode);
    }

    @Test
    void shouldNotRepeatACellWhoseClusterNeverRecovered(@TempDir Path dir) throws Exception {
        List<String> troubles = List.of(ChaosReport.NOT_RECOVERED + "chaos-0 has no leader");

        int exit = matrix(CELLS.subList(0, 1), dir)
                .run(cell -> plan(cell, dir), plan -> run(plan, Result.INJECTED, troubles));

        assertThat(ran).containsExactly(FaultKind.KILL);
        assertThat(exit).isEqualTo(3);
        assertThat(dir.resolve("first.json")).content().contains("chaos-0 has no leader");
    }

    @Test
    void shouldKeepTheFilesOfAnInconclusiveAttempt(@TempDir Path dir) throws Exception {
        Iterator<Result> results = List.of(Result.NOT_RUN, Result.INJECTED).iterator();

        matrix(CELLS.subList(0, 1), dir).run(cell -> plan(cell, dir), plan -> {
            Result result = results.next();
            WorkDirectory.empty(plan.dir());
            assertThat(plan.dir().resolve(result.name()).toFile().mkdir()).isTrue();
            return run(plan, result);
        });

        assertThat(dir.resolve("first-inconclusive/NOT_RUN")).exists();
        assertThat(dir.resolve("first/INJECTED")).exists();
    }

    @Test
    void shouldBeInconclusiveIfNoCellCanRun(@TempDir Path dir) throws Exception {
        assertThat(matrix(CELLS.subList(1, 2), dir).run(cell -> plan(cell, dir), this::run))
                .isEqualTo(3);
    }

    @Test
    void shouldHaveEveryKindInTheLongMatrixAndMostInTheShortOne() {
        assertThat(Matrix.shortCells())
                .flatExtracting(Cell::kinds)
                .doesNotHaveDuplicates()
                .hasSize(RunOption.faults(Set.of()).size() - 15);
        assertThat(Matrix.longCells(60)).flatExtracting(Cell::kinds).contains(FaultKind.values());
        assertThat(Matrix.longCells(60)).extracting(Cell::name).doesNotHaveDuplicates();
    }

    @Test
    void shouldHaveEveryOptionInTheLongMatrixWithFaultsThatSuitIt() {
        assertThat(Matrix.longCells(60)).flatExtracting(Cell::options).contains(RunOption.values());
        assertThat(Matrix.longCells(60))
                .allSatisfy(cell -> assertThat(cell.kinds())
                        .allMatch(
                                kind -> RunOption.conflict(cell.options(), kind).isEmpty()));
    }

    private Matrix matrix(List<Cell> cells, Path dir) {
        return new Matrix(cells, dir, new PrintStream(out, true, StandardCharsets.UTF_8));
    }

    private ChaosReport run(ChaosPlan plan) {
        return run(plan, plan.kinds().contains(FaultKind.KILL) ? Result.INJECTED : Result.UNAVAILABLE);
    }

    private ChaosReport run(ChaosPlan plan, Result result) {
        return run(plan, result, List.of());
    }

    private ChaosReport run(ChaosPlan plan, Result result, List<String> troubles) {
        FaultKind kind = plan.kinds().get(0);
        ran.add(kind);
        boolean injected = result == Result.INJECTED;
        Injection injection =
                new Injection(kind, result, Duration.ZERO, injected ? Duration.ofSeconds(5) : Duration.ZERO, "detail");
        return new ChaosReport(
                plan.schedule().seed(),
                "loopback",
                plan.kinds(),
                List.of(injection),
                UnderFault.of(List.of(injection)),
                new HistoryReport(Verdict.PASSED, 100, 2, 3, 0, Map.of(), List.of(), Map.of(), List.of()),
                List.of(),
                troubles);
    }

    private static ChaosPlan plan(Cell cell, Path dir) {
        Duration time = Duration.ofSeconds(cell.seconds());
        return new ChaosPlan(
                cell.kinds(),
                cell.options(),
                Schedule.repeated(1, time, cell.kinds()),
                time,
                dir.resolve(cell.name()),
                1,
                1,
                0,
                true,
                false,
                false,
                Optional.empty());
    }
}
