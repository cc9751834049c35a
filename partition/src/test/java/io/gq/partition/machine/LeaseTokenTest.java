package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.partition.state.queue.OffsetRange;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LeaseTokenTest {

    @ParameterizedTest
    @EnumSource(names = {"ACKNOWLEDGE", "RELEASE", "RETRY", "REJECT", "EXTEND"})
    void shouldRejectTheTokenOfTheSameEntryInAnotherHistory(Settlement.Kind kind) {
        Leased stale = history(4, 1).lease("w", 1).get(0);
        DirectQueue current = history(4, 2);
        List<Leased> held = current.lease("w", 1);

        assertThat(current.settle(kind, stale, 0, 1)).containsExactly(OffsetRange.of(0));
        current.acknowledge(held);
    }

    @Test
    void shouldKeepLeasesValidAndTokensRisingAcrossTheUpgradeAndARestart() throws IOException {
        DirectQueue direct = history(3, 1);
        Leased plain = direct.lease("w", 1).get(0);
        assertThat(plain.token())
                .isEqualTo(direct.group.log.get(direct.group.log.size() - 1).index());

        direct.level = 4;
        Leased second = direct.lease("w", 1).get(0);
        direct.restart();
        Leased third = direct.lease("w", 1).get(0);

        assertThat(second.token()).isStrictlyBetween(plain.token(), third.token());
        direct.acknowledge(List.of(plain, second, third));
    }

    private static DirectQueue history(int level, long seed) {
        DirectQueue direct = new DirectQueue(level);
        direct.random = new SplittableRandom(seed);
        direct.serve(DirectQueue.POLICY);
        direct.append(3, 1);
        return direct;
    }
}
