package io.gq.cli.kubernetes;

import static io.gq.cli.kubernetes.BrokerPod.Phase.READY;
import static io.gq.cli.kubernetes.BrokerPod.Phase.STOPPED;
import static io.gq.cli.kubernetes.BrokerPod.Phase.TERMINATING;
import static io.gq.cli.kubernetes.BrokerPod.Phase.UNREADY;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.cli.kubernetes.BrokerPod.Phase;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RolloutTest {

    @Test
    void shouldEvictTheHighestOutdatedPod() {
        assertThat(next(3, old(1, READY), old(2, READY), current(3, READY)))
                .isEqualTo(new Rollout.Evict(old(2, READY)));
    }

    @ParameterizedTest
    @EnumSource(names = {"STOPPED", "UNREADY", "TERMINATING"})
    void shouldStopNoBrokerWhileAnotherIsDownEvenIfTheStatusIsStale(Phase phase) {
        assertThat(next(3, current(1, phase), old(2, READY), old(3, READY)))
                .isEqualTo(new Rollout.Wait("gq-3 restarts when these pods are ready: gq-1."));
    }

    @Test
    void shouldWaitForAMissingPodAndForMinReadySeconds() {
        assertThat(next(3, old(1, READY), old(2, READY))).isInstanceOf(Rollout.Wait.class);
        assertThat(next(2, old(1, READY), old(2, READY), current(3, READY))).isInstanceOf(Rollout.Wait.class);
    }

    @Test
    void shouldReplaceTheOnlyUnreadyPodFirst() {
        assertThat(next(2, old(1, UNREADY), old(2, READY), old(3, READY)))
                .isEqualTo(new Rollout.Evict(old(1, UNREADY)));
    }

    @Test
    void shouldKeepUnreadyBrokersThatMayFormTheMajority() {
        assertThat(next(1, old(1, UNREADY), old(2, UNREADY), old(3, READY))).isInstanceOf(Rollout.Wait.class);
    }

    @Test
    void shouldDeleteStoppedPodsTogetherSoThatTheyCanFormAMajority() {
        assertThat(next(0, old(1, STOPPED), old(2, UNREADY), old(3, STOPPED)))
                .isEqualTo(new Rollout.Delete(List.of(old(1, STOPPED), old(3, STOPPED))));
    }

    @ParameterizedTest
    @EnumSource(names = {"STOPPED", "UNREADY", "TERMINATING"})
    void shouldKeepAStoppedPodWhileAnUpdatedOneIsUnready(Phase phase) {
        assertThat(next(1, old(1, STOPPED), old(2, READY), current(3, phase)))
                .isEqualTo(new Rollout.Wait("Stopped pods are replaced when these updated pods are ready: gq-3."
                        + " If only the update can repair them, run: kubectl delete pod gq-1"));
    }

    @Test
    void shouldKeepAStoppedPodWhileAnotherIsBeingReplaced() {
        assertThat(next(1, old(1, STOPPED), old(2, READY), old(3, TERMINATING))).isInstanceOf(Rollout.Wait.class);
        assertThat(next(1, old(1, STOPPED), old(2, READY))).isInstanceOf(Rollout.Wait.class);
    }

    @Test
    void shouldDeleteAStoppedPodOnceTheUpdatedOnesAreReady() {
        assertThat(next(2, old(1, STOPPED), old(2, READY), current(3, READY)))
                .isEqualTo(new Rollout.Delete(List.of(old(1, STOPPED))));
    }

    @Test
    void shouldRollBackStoppedPodsAlthoughTheSurvivorLacksAMajority() {
        BrokerPod survivor = new BrokerPod("gq-1", "uid", 1, "new", UNREADY, "", true, Instant.EPOCH.minusSeconds(60));

        assertThat(next(0, survivor, old(2, STOPPED), old(3, STOPPED)))
                .isEqualTo(new Rollout.Delete(List.of(old(2, STOPPED), old(3, STOPPED))));
    }

    @ParameterizedTest
    @CsvSource({"0, false, UNREADY", "3, false, STOPPED", "3, true, UNREADY"})
    void shouldCountABrokerAsStoppedBetweenItsCrashes(int restarts, boolean started, Phase phase) throws IOException {
        String pod = """
                {"metadata": {"creationTimestamp": "2027-01-01T00:00:00Z"}, "status": {"containerStatuses": [
                  {"name": "broker", "state": {"running": {}}, "restartCount": %d, "started": %b}]}}
                """.formatted(restarts, started);

        assertThat(BrokerPod.of(new ObjectMapper().readTree(pod)).phase()).isEqualTo(phase);
    }

    @Test
    void shouldWaitUntilAChangeOfTheSetIsApplied() {
        List<BrokerPod> pods = List.of(old(1, READY), old(2, READY), old(3, READY));

        assertThat(Rollout.next(new BrokerSet("gq", 3, false, "new", 3, pods))).isInstanceOf(Rollout.Wait.class);
        assertThat(next(3, old(1, READY), old(2, READY), current(3, READY), old(4, READY)))
                .isInstanceOf(Rollout.Wait.class);
    }

    @Test
    void shouldReplaceASingleBrokerThatIsUnready() {
        assertThat(Rollout.next(new BrokerSet("gq", 1, true, "new", 0, List.of(old(1, UNREADY)))))
                .isEqualTo(new Rollout.Delete(List.of(old(1, UNREADY))));
    }

    private static Rollout.Step next(int available, BrokerPod... pods) {
        return Rollout.next(new BrokerSet("gq", 3, true, "new", available, List.of(pods)));
    }

    private static BrokerPod old(int node, Phase phase) {
        return new BrokerPod("gq-" + node, "uid", node, "old", phase, "", true, Instant.EPOCH);
    }

    private static BrokerPod current(int node, Phase phase) {
        return new BrokerPod("gq-" + node, "uid", node, "new", phase, "", true, Instant.EPOCH.plusSeconds(60));
    }
}
