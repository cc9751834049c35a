package io.gq.partition.machine;

import static io.gq.partition.machine.DirectJobs.job;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.half.HalfMessageLeader;
import io.gq.partition.state.load.LoadState;
import io.gq.partition.table.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Loads the rows of real partitions, with one row damaged or missing at a time. */
class TableValidatorTest {

    static Stream<DirectGroup> sources() {
        return Stream.of(
                jobs(DirectJobs.JOBS.withOrder(true, true)),
                jobs(DirectJobs.JOBS.withLimits(new QueueLimits(0, Rate.NONE, 1, Rate.of("1/s")))),
                workflows(),
                delays());
    }

    private static DirectGroup jobs(QueuePolicy policy) {
        DirectJobs jobs = new DirectJobs(3);
        jobs.direct.serve(policy);
        jobs.enqueue(job("done"), job("dead"), job("failed"), job("running", "k"), job("blocked", "k"), job("ready"));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "result");
        jobs.runNext(Settlement.Kind.REJECT, "broken");
        jobs.runNext(Settlement.Kind.RETRY, "busy");
        jobs.copyLetters();
        assertThat(jobs.direct.lease("worker", 1)).hasSize(1);
        return jobs.direct.group;
    }

    private static DirectGroup workflows() {
        DirectWorkflows flows = new DirectWorkflows();
        Leased parent = flows.start("parent");
        flows.step(parent, "s", "v");
        flows.fanOut(parent, "c");
        flows.release(parent);
        flows.jobs.pass(Duration.ofMinutes(1));
        Leased dead = flows.start("dead");
        flows.step(dead, "s", "v");
        flows.jobs.settle(Settlement.Kind.REJECT, dead, "broken");
        flows.jobs.copyLetters();
        flows.direct.queue.letters().redrive(DirectJobs.redriven(1, "dead")).join();
        return flows.direct.group;
    }

    private static DirectGroup delays() {
        DelayedPartition source = new DelayedPartition(3);
        source.send(DelayedPartition.delayed("a", 1_000), DelayedPartition.record("b", BrokerHeaders.EVERY, 5_000));
        source.send(DelayedPartition.delayed("c", 2_000), DelayedPartition.delayed("d", 2_000));
        source.pass(1);
        source.send(DelayedPartition.delayed("unindexed", 3_000));
        new HalfMessageLeader(
                        new LeaderContext(source.group.machine, source.group, source.clock),
                        source.appender,
                        PartitionMetrics.NONE)
                .prepare(
                        new HalfMessageId("shop", "1"),
                        CheckPolicy.DEFAULT,
                        KeyedLog.batch(Compression.NONE, List.of("k=v")))
                .join();
        return source.group;
    }

    @ParameterizedTest
    @MethodSource("sources")
    void shouldRejectATruncatedRowBeforeItIsProposed(DirectGroup source) {
        LoadedPartition target = withRecordsOf(source);
        int proposed = target.group.proposed.size();
        List<Row> rows = LoadedPartition.rowsOf(source);

        for (Row row : rows.stream()
                .filter(row -> row.key()[0] != 'L' && !isOfQueue(row, "c"))
                .toList()) {
            Row truncated = row.value().length == 0
                    ? new Row(Arrays.copyOf(row.key(), 3), row.value())
                    : new Row(row.key(), Arrays.copyOf(row.value(), row.value().length - 1));
            assertThatThrownBy(() -> target.put(0, List.of(truncated), false), "%s", hex(row))
                    .isInstanceOfSatisfying(
                            BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_REQUEST));
        }

        assertThat(target.group.proposed).hasSize(proposed);
        target.put(0, rows, true).join();
        assertThat(target.machine().loadState().complete()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("sources")
    void shouldNotCompleteTablesThatLackARowWhichOthersNeed(DirectGroup source) throws IOException {
        List<Row> rows = LoadedPartition.rowsOf(source);
        for (Row missing : rows.stream().filter(TableValidatorTest::isNeeded).toList()) {
            LoadedPartition target = withRecordsOf(source);
            List<Row> others = new ArrayList<>(rows);
            others.remove(missing);

            assertThatThrownBy(() -> target.put(0, others, true).join(), "without %s", hex(missing))
                    .hasMessageContaining("The table rows are inconsistent");

            target.restart();
            assertThat(target.machine().loadState().phase()).isEqualTo(LoadState.Phase.TABLES);
        }
    }

    @Test
    void shouldNotCompleteDelaysWhosePayloadsAreNotInTheLog() {
        DirectGroup source = delays();
        LoadedPartition target = new LoadedPartition();
        target.load(0, source.machine.highWatermark(), LoadedPartition.at(0, "a=1"))
                .join();

        assertThatThrownBy(() ->
                        target.put(0, LoadedPartition.rowsOf(source), true).join())
                .hasMessageContaining("expected: a delayed batch at these offsets");
    }

    /** Nothing refers to the level, to ids, to skipped offsets, to the lists of ended jobs, or to recent settlements. */
    private static boolean isNeeded(Row row) {
        return "LIixg".indexOf(row.key()[0]) < 0 && !isOfQueue(row, "xs");
    }

    private static boolean isOfQueue(Row row, String tables) {
        return row.key()[0] == 'q' && tables.indexOf(row.key()[5]) >= 0;
    }

    private static LoadedPartition withRecordsOf(DirectGroup source) {
        LoadedPartition target = new LoadedPartition();
        target.copyRecords(source.machine);
        return target;
    }

    private static String hex(Row row) {
        return HexFormat.of().formatHex(row.key());
    }
}
