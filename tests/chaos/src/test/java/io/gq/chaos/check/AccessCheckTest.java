package io.gq.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.chaos.check.AccessCheck.History;
import io.gq.chaos.check.AccessCheck.Probe;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import io.gq.testing.history.HistoryReport.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AccessCheckTest {

    private static final long WITHDRAWING_NS = 100;
    private static final long SETTLED_NS = 1_000;

    @Test
    void shouldAcceptABrokerThatLagsBehindTheGrantAndTheWithdrawal() {
        CheckResult result =
                check(accepted(1, 10), rejected(1, 110), rejected(2, 120), accepted(2, 130), rejected(2, 140));

        assertThat(result.verdict()).isEqualTo(Verdict.PASSED);
    }

    @Test
    void shouldRejectASuccessAfterTheSameBrokerHasAppliedTheWithdrawal() {
        assertThat(check(accepted(1, 10), rejected(1, 110), accepted(1, 120)).counts())
                .isEqualTo(Map.of(FindingKind.ACCESS_AFTER_WITHDRAWAL, 1L));
    }

    @Test
    void shouldRejectABrokerThatNeverAppliesTheWithdrawal() {
        assertThat(check(accepted(1, 10), accepted(1, SETTLED_NS)).counts())
                .isEqualTo(Map.of(FindingKind.ACCESS_AFTER_WITHDRAWAL, 1L));
    }

    @Test
    void shouldRejectAPermissionThatDisappearsBeforeItsWithdrawal() {
        assertThat(check(accepted(1, 10), rejected(1, 20)).counts()).isEqualTo(Map.of(FindingKind.ACCESS_LOST, 1L));
    }

    @Test
    void shouldProveNothingIfNoRequestWasEverAccepted() {
        assertThat(check(rejected(1, 10), rejected(1, 110)).verdict()).isEqualTo(Verdict.INCONCLUSIVE);
    }

    private static CheckResult check(Probe... probes) {
        return AccessCheck.run(new History(List.of(probes), Map.of("ada", WITHDRAWING_NS), SETTLED_NS));
    }

    private static Probe accepted(int broker, long startNs) {
        return new Probe(broker, "ada", startNs, startNs + 1, true);
    }

    private static Probe rejected(int broker, long startNs) {
        return new Probe(broker, "ada", startNs, startNs + 1, false);
    }
}
