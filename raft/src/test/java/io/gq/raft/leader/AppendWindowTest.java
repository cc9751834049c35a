package io.gq.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AppendWindowTest {

    private static final long START = -5_000_000; // System.nanoTime may be negative

    private final AppendWindow window = new AppendWindow(START);

    private AppendWindow.Sent send(long firstIndex, int bytes) {
        return window.send(firstIndex, false, bytes, Timestamp.currentTime());
    }

    private AppendWindow.Sent heartbeat() {
        return window.send(-1, true, 40, Timestamp.currentTime());
    }

    @Test
    void shouldHaveOneAppendOnItsWayUntilTheFollowerAcceptsOne() {
        AppendWindow.Sent first = send(1, 100);
        assertThat(window.hasRoom()).isFalse();

        window.answered(first);
        window.accepted();
        send(2, 100);

        assertThat(window.hasRoom()).isTrue();
    }

    @Test
    void shouldBeFullAtItsNumberOfAppendsAndHaveRoomAgainWhenOneIsAnswered() {
        window.accepted();
        List<AppendWindow.Sent> sent = new ArrayList<>();
        while (window.hasRoom()) {
            sent.add(send(sent.size(), 1));
        }
        assertThat(sent).hasSize(AppendWindow.APPENDS_MAX);

        window.answered(sent.get(5));

        assertThat(window.hasRoom()).isTrue();
    }

    @Test
    void shouldSendOneProbeAtATimeUntilAnUnreachableFollowerResponds() {
        window.unreachable();
        assertThat(window.isProbeDue()).isTrue();
        heartbeat();
        assertThat(window.isProbeDue()).isFalse();
        assertThat(window.hasRoom()).isFalse();

        window.newEpoch();
        assertThat(window.isProbeDue()).isTrue();
        window.answered(heartbeat());

        assertThat(window.hasRoom()).isTrue();
    }

    @Test
    void shouldBeFullAtItsBytes() {
        window.accepted();
        AppendWindow.Sent large = send(1, (int) AppendWindow.BYTES_MAX - 1);
        assertThat(window.hasRoom()).isTrue();
        send(2, 1);
        assertThat(window.hasRoom()).isFalse();

        window.answered(large);

        assertThat(window.hasRoom()).isTrue();
    }

    @Test
    void shouldTakeNoRoomForHeartbeats() {
        AppendWindow.Sent heartbeat = heartbeat();

        assertThat(window.isEmpty()).isTrue();
        assertThat(window.isCurrent(heartbeat)).isTrue();
    }

    @Test
    void shouldNotCountWhatIsHeardOfAnEarlierEpoch() {
        window.accepted();
        AppendWindow.Sent given = send(7, 100);
        send(9, 100);
        assertThat(window.first()).isEqualTo(given);

        window.newEpoch();
        assertThat(window.first()).isNull();
        AppendWindow.Sent again = send(7, 100);
        window.answered(given);

        assertThat(window.isCurrent(given)).isFalse();
        assertThat(window.first()).isEqualTo(again);
        assertThat(window.hasRoom())
                .as("the follower has accepted none of this epoch")
                .isFalse();
    }

    @Test
    void shouldWaitLongerAfterEachFailureUpToALimitAndBeginAnewWhenAnAppendIsAccepted() {
        assertThat(window.delayNanos(START)).isZero();
        List<Long> delays = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            window.failed();
            window.delay(START);
            delays.add(TimeUnit.NANOSECONDS.toMillis(window.delayNanos(START)));
        }
        assertThat(delays).startsWith(2L, 4L, 8L, 16L).endsWith(AppendWindow.RETRY_MAX_MS, AppendWindow.RETRY_MAX_MS);
        assertThat(window.delayNanos(START + TimeUnit.MILLISECONDS.toNanos(AppendWindow.RETRY_MAX_MS)))
                .isZero();

        window.accepted();
        window.failed();
        window.delay(START);

        assertThat(window.delayNanos(START)).isEqualTo(TimeUnit.MILLISECONDS.toNanos(2));
    }

    @ParameterizedTest
    @CsvSource({"1, 300, 750, 2", "12, 1, 750, 200", "12, 100, 750, 500", "12, 300, 750, 750", "12, 300, 50, 200"})
    void shouldProbeLessOftenTheMoreGroupsShareTheConnection(int failures, int groups, long heartbeatMs, long delayMs) {
        for (int i = 0; i < failures; i++) {
            window.failed();
        }

        window.delayProbe(START, groups, heartbeatMs);

        assertThat(window.delayNanos(START)).isEqualTo(TimeUnit.MILLISECONDS.toNanos(delayMs));
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "300, 1500", "10000, 30000"})
    void shouldRarelyProbeAFollowerThatWillSayWhenItHasOpened(int groups, long delayMs) {
        window.failed();

        window.awaitOpening(START, groups);

        assertThat(window.delayNanos(START)).isEqualTo(TimeUnit.MILLISECONDS.toNanos(delayMs));
    }

    @ParameterizedTest
    @CsvSource({
        "5, 3, -1, 9, 3", // it goes back
        "5, 5, -1, 9, 4", // and not to the same again
        "0, 0, -1, 9, 0",
        "5, 2, 3, 9, 4", // but not behind what it holds
        "4, 2, 3, 9, 2",
        "2, 7, -1, 9, 7", // it has a snapshot
        "2, 502, -1, 63, 63", // it has what nobody committed
        "63, 502, -1, 63, 62",
        "3, 2, 2, 3, 2" // a heartbeat to one that has lost its last entry, while there is nothing new to send
    })
    void shouldGoOnWithinItsOwnLogWhenAFollowerLacksWhatComesBefore(
            long firstSent, long told, long matched, long endIndex, long next) {
        assertThat(AppendWindow.nextAfterInconsistency(firstSent, told, matched, endIndex))
                .isEqualTo(next);
    }
}
