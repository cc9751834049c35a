package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.testing.Seeds;
import io.gq.testing.SimulatedGroup;
import io.gq.testing.history.HistoryChecker;
import io.gq.testing.history.HistoryConfig;
import io.gq.testing.history.HistoryReport;
import io.gq.testing.history.HistoryReport.Verdict;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class QueueHistoryTest {

    private static final int SEEDS = Integer.getInteger("gq.queue.history.seeds", 20);

    /** What workers see through crashes and changes of leaders is held to the rules that the chaos runner's workers are held to. */
    @ParameterizedTest
    @EnumSource
    void shouldKeepThePromisesThatWorkersRelyOn(FeatureLevels levels) {
        Seeds.check(SEEDS, seeds -> {
            RecordedQueueWorkload workload = new RecordedQueueWorkload(levels);
            new SimulatedGroup(seeds.seed(), 3, workload).run(2_000);
            HistoryReport report = new HistoryChecker(HistoryConfig.strict()).check(workload.history());
            assertThat(report.verdict()).as(report.describe()).isEqualTo(Verdict.PASSED);
        });
    }
}
