package io.gq.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.chaos.check.MetadataVersionCheck.Sample;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import io.gq.testing.history.HistoryReport.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetadataVersionCheckTest {

    @Test
    void shouldAcceptALowerVersionOnAnotherBrokerOrAfterARestart() {
        CheckResult result = check(new Sample(1, 1, 7), new Sample(1, 1, 9), new Sample(2, 1, 8), new Sample(1, 2, 3));

        assertThat(result.verdict()).isEqualTo(Verdict.PASSED);
    }

    @Test
    void shouldRejectALowerVersionFromTheSameProcess() {
        CheckResult result = check(new Sample(1, 1, 9), new Sample(2, 1, 1), new Sample(1, 1, 8), new Sample(1, 1, 10));

        assertThat(result.counts()).isEqualTo(Map.of(FindingKind.METADATA_REGRESSED, 1L));
    }

    @Test
    void shouldProveNothingIfTheMetadataNeverChanged() {
        assertThat(check(new Sample(1, 1, 9), new Sample(1, 1, 9)).verdict()).isEqualTo(Verdict.INCONCLUSIVE);
    }

    private static CheckResult check(Sample... samples) {
        return MetadataVersionCheck.run(List.of(samples));
    }
}
