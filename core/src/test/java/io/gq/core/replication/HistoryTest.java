package io.gq.core.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.NodeId;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class HistoryTest {

    @Test
    void shouldKeepItsStoredRanges() {
        assertThat(History.of(1_073_741_823)).isZero();
        assertThat(History.startAfter(7, new NodeId(1))).isEqualTo(1_073_741_824);
        assertThat(History.startAfter(7, new NodeId(2))).isEqualTo(1_075_838_976);
        assertThat(History.isLater(1_075_838_975, 1_073_741_824)).isFalse();
        assertThat(History.isLater(1_075_838_976, 1_075_838_975)).isTrue();
    }

    @Test
    void shouldGiveEachSurvivorAnotherHistory() {
        assertThat(IntStream.rangeClosed(1, 16).mapToObj(node -> History.of(History.startAfter(7, new NodeId(node)))))
                .doesNotHaveDuplicates()
                .allMatch(history -> history > 0);
    }

    @Test
    void shouldRejectARecoveryBeforeTermsExceedALeaderEpoch() {
        NodeId survivor = new NodeId(16);
        long term = 1;
        for (int recovery = 0; recovery < 32; recovery++) {
            long next = History.startAfter(term, survivor);
            assertThat(History.isLater(next, term)).isTrue();
            term = next;
        }
        long last = term;

        assertThat(History.of(Integer.MAX_VALUE)).isEqualTo(History.of(last));
        assertThatThrownBy(() -> History.startAfter(last, survivor)).isInstanceOf(BrokerException.class);
    }
}
