package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.testing.Seeds;
import io.gq.testing.SimulatedGroup;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class DelaySimulationTest {

    private static final int SEEDS = Integer.getInteger("gq.delay.seeds", 20);

    @ParameterizedTest
    @EnumSource
    void shouldDeliverEachRecordOnceAndNeverEarlyThroughCrashesAndRetention(DelayWorkload.Level level) {
        List<DelayWorkload.Totals> runs = new ArrayList<>();
        Seeds.check(SEEDS, seeds -> {
            DelayWorkload workload = new DelayWorkload(level);
            new SimulatedGroup(seeds.seed(), 3, workload).run(2_500);
            runs.add(workload.totals());
        });

        assertThat(runs).anyMatch(run -> run.delivered() > 20 && run.cancelled() > 0 && run.firings() > 0);
        assertThat(runs.stream().anyMatch(run -> run.outlivedRetention() > 0))
                .isEqualTo(level != DelayWorkload.Level.TWO);
    }
}
