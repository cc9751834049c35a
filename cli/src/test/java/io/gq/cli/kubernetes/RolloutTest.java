package io.gq.cli.kubernetes;

import static io.gq.cli.kubernetes.BrokerPod.Phase.READY;
import static io.gq.cli.kubernetes.BrokerPod.Phase.STOPPED;
import static io.gq.cli.kubernetes.BrokerPod.Phase.TERMINATING;
import static io.gq.cli.kubernetes.BrokerPod.Phase.UNREADY;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.kubernetes.BrokerPod.Phase;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
    void shouldDeleteStoppedPodsRegardlessOfTheOthers() {
        assertThat(next(0, old(1, STOPPED), old(2, UNREADY), old(3, TERMINATING)))
                .isEqualTo(new Rollout.Delete(old(1, STOPPED)));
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
                .isEqualTo(new Rollout.Delete(old(1, UNREADY)));
    }

    private static Rollout.Step next(int available, BrokerPod... pods) {
        return Rollout.next(new BrokerSet("gq", 3, true, "new", available, List.of(pods)));
    }

    private static BrokerPod old(int node, Phase phase) {
        return new BrokerPod("gq-" + node, "uid", node, "old", phase, "");
    }

    private static BrokerPod current(int node, Phase phase) {
        return new BrokerPod("gq-" + node, "uid", node, "new", phase, "");
    }
}
