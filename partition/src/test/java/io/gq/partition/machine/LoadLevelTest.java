package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.Settlement;
import io.gq.core.record.Debounce;
import io.gq.partition.table.Row;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A load stores nothing that the previous version could not read after a rollback. */
class LoadLevelTest {

    private final LoadedPartition target = new LoadedPartition();

    static Stream<Named<Consumer<DirectWorkflows>>> usesOfLevel5() {
        return Stream.of(
                Named.of("a step", flows -> flows.step(flows.start("a"), "charge", "1")),
                Named.of("a step without a value", flows -> flows.step(flows.start("a"), "charge", "")),
                Named.of("a wait", flows -> flows.park(flows.start("a"), Kind.SLEEP, "s", DirectWorkflows.WEEK)),
                Named.of("a debounced job", flows -> {
                    flows.jobs.enqueue(DirectJobs.job("a", "key", Debounce.WAIT, 0));
                    var unused = flows.next();
                }),
                Named.of(
                        "a settlement", flows -> flows.jobs.settle(Settlement.Kind.ACKNOWLEDGE, flows.start("a"), "")));
    }

    @ParameterizedTest
    @MethodSource("usesOfLevel5")
    void shouldRejectRowsOfLevel5AtLevel4(Consumer<DirectWorkflows> use) {
        DirectWorkflows flows = new DirectWorkflows();
        use.accept(flows);

        assertThatThrownBy(() -> loadAtLevel4(flows.direct.group))
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION));
        assertThat(target.machine().loadState().complete()).isFalse();
    }

    @Test
    void shouldLoadRowsOfLevel4() {
        DirectJobs jobs = new DirectJobs(4);
        jobs.enqueue(DirectJobs.job("a"), DirectJobs.job("b"));
        jobs.settle(Settlement.Kind.ACKNOWLEDGE, jobs.direct.lease("worker", 1).get(0), "result");

        loadAtLevel4(jobs.direct.group);

        assertThat(target.machine().loadState().complete()).isTrue();
    }

    private void loadAtLevel4(DirectGroup source) {
        target.machine().observe(() -> 4);
        target.copyRecords(source.machine);
        List<Row> rows = LoadedPartition.rowsOf(source);
        target.put(0, rows, true).join();
    }
}
