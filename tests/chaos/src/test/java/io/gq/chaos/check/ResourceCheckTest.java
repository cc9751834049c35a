package io.gq.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.chaos.check.ResourceCheck.Resource;
import io.gq.chaos.check.ResourceCheck.Sample;
import io.gq.testing.history.FindingKind;
import io.gq.testing.history.HistoryReport.Verdict;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ResourceCheckTest {

    @ParameterizedTest
    @EnumSource
    void shouldRejectSteadyGrowth(Resource resource) {
        ResourceCheck check = new ResourceCheck(series(resource, 48, index -> 100 + 20L * index));

        assertThat(check.run(1).counts()).isEqualTo(Map.of(FindingKind.RESOURCE_GROWTH, 1L));
        assertThat(check.summary()).contains(resource.label() + " [220, 460, 700, 940]");
    }

    @Test
    void shouldAcceptAWarmUpAndSpikes() {
        List<Sample> samples = series(Resource.THREADS, 48, index -> index < 12 ? 10 : index > 44 ? 900 : 100);

        assertThat(new ResourceCheck(samples).run(1).verdict()).isEqualTo(Verdict.PASSED);
    }

    @Test
    void shouldProveNothingWithFewSamplesOrWithoutABroker() {
        assertThat(new ResourceCheck(series(Resource.THREADS, 11, index -> 100))
                        .run(1)
                        .verdict())
                .isEqualTo(Verdict.INCONCLUSIVE);
        assertThat(new ResourceCheck(series(Resource.THREADS, 48, index -> 100))
                        .run(2)
                        .verdict())
                .isEqualTo(Verdict.INCONCLUSIVE);
    }

    @Test
    void shouldProveNothingAfterARestart() {
        List<Sample> samples = series(Resource.THREADS, 48, index -> 100);
        samples.add(new Sample(1, 2, 48, samples.get(0).values()));

        assertThat(new ResourceCheck(samples).run(1).verdict()).isEqualTo(Verdict.INCONCLUSIVE);
    }

    private static List<Sample> series(Resource varied, int count, IntToLongFunction value) {
        List<Sample> samples = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            Map<Resource, Long> values = new EnumMap<>(Resource.class);
            for (Resource resource : Resource.values()) {
                values.put(resource, resource == varied ? value.applyAsLong(index) : 100);
            }
            samples.add(new Sample(1, 1, index, values));
        }
        return samples;
    }
}
