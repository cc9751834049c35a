package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.POLICY;
import static io.gq.partition.machine.DirectQueue.copies;
import static io.gq.partition.machine.DirectQueue.inOrder;
import static io.gq.partition.machine.DirectQueue.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.queue.Leased;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.partition.leader.queue.DeadLetter;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.testing.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that grow too old, and how long a failed one waits. */
@ParameterizedClass(name = "level {0}")
@ValueSource(ints = {2, 3})
class PartitionQueueTimesTest {

    private final DirectQueue direct;
    private final DirectGroup group;
    private final ManualClock clock;
    private QueueLeader queue;
    private OptionalLong agreedMs = OptionalLong.of(5_000);

    PartitionQueueTimesTest(int level) {
        direct = new DirectQueue(level);
        group = direct.group;
        clock = direct.clock;
        queue = direct.serve(POLICY);
        direct.agreedMs = () -> agreedMs;
    }

    @Test
    void shouldGiveNobodyARecordWhoseTimeIsOver() {
        direct.appendAsking(BrokerHeaders.TIME_TO_LIVE, "3000", "3999", "", "4000", "100", "100", "");

        List<Leased> leased = new ArrayList<>(direct.lease("w", 10));
        leased.addAll(direct.lease("w", 10));

        assertThat(offsets(leased)).containsExactly(2L, 3L, 6L);
        assertThat(queue.letters().uncopied(0, 9))
                .extracting(DeadLetter::offset)
                .containsExactly(0L, 1L, 4L, 5L);
        assertThat(queue.letters().uncopied(0, 9)).allSatisfy(letter -> {
            assertThat(letter.attempts()).isZero();
            assertThat(letter.history())
                    .singleElement()
                    .satisfies(failure -> assertThat(failure.text()).contains("time to live"));
        });
    }

    @Test
    void shouldNotGiveARecordAgainWhenItsTimeIsOverMeanwhile() {
        direct.appendAsking(BrokerHeaders.TIME_TO_LIVE, "10000");
        direct.settle(Settlement.Kind.RELEASE, direct.lease("w", 1).get(0), 0, 1);
        agreedMs = OptionalLong.of(11_001);

        assertThat(direct.lease("w", 1)).isEmpty();
        assertThat(queue.letters().uncopied(0, 9)).hasSize(1);
    }

    @Test
    void shouldGiveUpWhatIsTooOldThoughNobodyAsks() {
        for (QueuePolicy policy : List.of(POLICY, inOrder(true, false), inOrder(false, true))) {
            int before = queue.letters().uncopied(0, 99).size();
            queue = direct.serve(policy);
            direct.appendAsking(BrokerHeaders.TIME_TO_LIVE, "100", "100", "");
            queue.tick(); // indexes them
            clock.advance(Duration.ofSeconds(2));
            queue.tick();

            assertThat(queue.letters().uncopied(0, 99)).as("%s", policy).hasSize(before + 2);
            direct.acknowledge(direct.lease("w", 10));
        }
    }

    @Test
    void shouldLetNothingGrowTooOldWhileNobodyKnowsTheTime() {
        agreedMs = OptionalLong.empty();
        direct.appendAsking(BrokerHeaders.TIME_TO_LIVE, "1", "1");
        clock.advance(Duration.ofSeconds(2));
        queue.tick();

        assertThat(offsets(direct.lease("w", 10))).containsExactly(0L, 1L);
    }

    @Test
    void shouldTryARecordAsOftenAndAfterAsLongAsItAsks() {
        direct.appendAsking(BrokerHeaders.RETRY, "10,20000");
        direct.settle(Settlement.Kind.RETRY, direct.lease("w", 1).get(0), 0, 1);
        clock.advance(Duration.ofMillis(10));
        direct.settle(Settlement.Kind.RETRY, direct.lease("w", 1).get(0), 0, 1);
        clock.advance(Duration.ofMillis(19_999));
        assertThat(direct.lease("w", 1)).isEmpty();
        clock.advance(Duration.ofMillis(1));
        direct.acknowledge(direct.lease("w", 1));

        direct.appendAsking(BrokerHeaders.ATTEMPTS_MAX, "1", "no number");
        List<Leased> leased = direct.lease("w", 2);
        direct.settle(Settlement.Kind.RETRY, leased.get(0), 1, 3);

        assertThat(queue.letters().uncopied(0, 9))
                .extracting(DeadLetter::offset)
                .containsExactly(1L);
        assertThat(queue.depth().waiting())
                .as("what is no number asks for nothing")
                .isOne();
    }

    @Test
    void shouldWaitAsLongAsItsListSays() {
        queue = direct.serve(QueuePolicy.DEFAULT
                .withAttempts(POLICY.lease(), 9)
                .withBackoff(
                        POLICY.retryFirst(),
                        POLICY.retryMax(),
                        List.of(Duration.ofSeconds(1), Duration.ofSeconds(100))));
        direct.append(1, 1);
        for (int seconds : new int[] {1, 100, 100}) {
            direct.settle(Settlement.Kind.RETRY, direct.lease("w", 1).get(0), 0, 1);
            clock.advance(Duration.ofMillis(seconds * 880L));
            assertThat(direct.lease("w", 1)).isEmpty();
            clock.advance(Duration.ofMillis(seconds * 240L));
        }
        assertThat(direct.lease("w", 1)).hasSize(1);
    }

    @Test
    void shouldHoldNothingForLongerThanItsLimit() {
        queue = direct.serve(QueuePolicy.DEFAULT
                .withAttempts(Duration.ofDays(1), 9)
                .withBackoff(Duration.ofDays(1), Duration.ofDays(1), List.of())
                .withHold(Duration.ofSeconds(60)));
        direct.append(2, 5);
        Leased leased = direct.lease("w", 3).get(0);
        direct.settle(Settlement.Kind.RETRY, leased, 0, 1);
        assertThat(direct.settle(Settlement.Kind.ACKNOWLEDGE, leased, 1, 2)).isEmpty();
        group.machine.appendTimes().note(10, 100_000, 0);
        direct.append(1, 5);
        agreedMs = OptionalLong.of(160_000);
        direct.tickLater();
        assertThat(queue.letters().uncopied(0, 99)).isEmpty();

        agreedMs = OptionalLong.of(160_001);
        direct.tickLater();

        assertThat(queue.letters().uncopied(0, 99))
                .as("not what is done with, what a worker has, and what is younger")
                .extracting(DeadLetter::offset)
                .containsExactly(0L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
        assertThat(group.machine.queues().firstHeldOffset())
                .as("nothing is lost on the way")
                .hasValue(0);
        queue.letters()
                .copied(copies(queue.letters().uncopied(0, 99).stream()
                        .map(DeadLetter::offset)
                        .toList()))
                .join();
        assertThat(group.machine.queues().firstHeldOffset()).hasValue(2);
        assertThat(offsets(direct.lease("w", 99))).containsExactly(10L, 11L, 12L, 13L, 14L);
    }

    @Test
    void shouldTellSinceWhenTheOldestRecordWaits() {
        direct.appendKeys("a");
        direct.append(1, 1);
        assertThat(queue.depth().oldest()).as("nobody has looked").isZero();
        direct.tickLater();
        assertThat(queue.depth().oldest()).isEqualTo(Duration.ofMillis(clock.millis() - 1000));
        direct.acknowledge(direct.lease("w", 2));
        queue.refreshOldest();
        assertThat(queue.depth().oldest()).isZero();
    }
}
