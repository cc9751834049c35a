package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.QueueId;
import io.gq.core.backup.PauseGate;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.Compression;
import io.gq.core.service.ByteBudget;
import io.gq.partition.leader.queue.QueueLeader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompactedQueueTest {

    private final CompactedPartition log = new CompactedPartition();

    @Test
    void shouldCompactOnlyWhatEveryQueueHasSettled() throws IOException {
        QueueLeader queue = open(false);
        log.append("a=1", "a=2", "a=3", "a=4");
        Leased leased = lease(queue, 4).get(0);
        queue.settle(List.of(new Settlement(Settlement.Kind.ACKNOWLEDGE, 0, 0, 2, leased.token(), Duration.ZERO, "")))
                .join();

        log.compact();

        assertThat(log.machine().cleanTo()).isEqualTo(2);
        assertThat(log.records().values()).containsExactly("a=2", "a=3", "a=4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaseOnlyTheRecordsThatSurvived(boolean byKey) throws IOException {
        log.append("a=1", "b=1", "c=1", "d=1", "e=1");
        for (int i = 0; i < 100; i++) {
            log.append("a=" + i);
        }
        log.append("f=1");
        log.append("c=2", "a=last", "e=2", "e=3");
        log.compact();

        List<Long> offsets =
                DirectQueue.offsets(lease(open(byKey), log.records().size()));

        assertThat(offsets).containsExactlyElementsOf(log.records().keySet()).hasSize(6);
    }

    @Test
    void shouldRejectARedriveBecauseItWouldOverwriteNewerValues() {
        QueueLeader queue = open(false);

        assertThatThrownBy(() -> queue.letters()
                        .redrive(Map.of(DirectQueue.letter(0), KeyedLog.batch(Compression.NONE, List.of("a=1"))))
                        .join())
                .hasMessageContaining("compacted topic");
    }

    private QueueLeader open(boolean byKey) {
        QueueLeader queue = new QueueLeader(
                new QueueId(new UUID(5, 5)),
                0,
                1,
                log.machine(),
                log.group,
                log.appender,
                DirectQueue.inOrder(byKey, false),
                new QueueLeader.Outside(
                        log.clock,
                        () -> log.clock.millis() * 1_000_000,
                        new SplittableRandom(1),
                        Runnable::run,
                        () -> OptionalLong.of(log.clock.millis()),
                        new PauseGate(),
                        new ByteBudget(Long.MAX_VALUE)));
        queue.open(0, 7).join();
        queue.tick();
        return queue;
    }

    private static List<Leased> lease(QueueLeader queue, int records) {
        return queue.lease(new LeaseRequest("worker", 0, records, 1 << 20, Set.of(), Set.of(), false))
                .join();
    }
}
