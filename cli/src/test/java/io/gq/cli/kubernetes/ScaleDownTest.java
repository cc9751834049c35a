package io.gq.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.admin.ScalingStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScaleDownTest {

    private static final BrokerSet SEVEN = new BrokerSet("gq", 7, true, "r", 7, List.of());
    private static final ScalingStatus STATUS = new ScalingStatus(
            1,
            List.of(member(3, "ACTIVE"), member(4, "ACTIVE"), member(5, "DRAINING"), member(6, "DRAINED")),
            false,
            0,
            List.of());

    @Test
    void shouldLetDrainedAndAbsentBrokersGo() {
        assertThat(ScaleDown.obstacle(SEVEN, 5, STATUS, "shop")).isEmpty();
    }

    @Test
    void shouldPrintADrainForEveryOtherSurplusBroker() {
        assertThat(ScaleDown.obstacle(SEVEN, 3, STATUS, "shop")
                        .orElseThrow()
                        .lines()
                        .skip(1))
                .containsExactly(
                        "  kubectl exec -n shop gq-1 -c broker -- gq-admin drain 4 --yes",
                        "  kubectl exec -n shop gq-1 -c broker -- gq-admin drain 5 --yes");
    }

    private static ScalingStatus.Member member(int node, String state) {
        return new ScalingStatus.Member(node, state, false, false, 0, "");
    }
}
