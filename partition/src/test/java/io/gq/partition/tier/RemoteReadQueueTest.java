package io.gq.partition.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RemoteReadQueueTest {

    private static final int MB = 1 << 20;

    private final Deque<Runnable> running = new ArrayDeque<>();
    private final RemoteReadQueue queue = new RemoteReadQueue(running::add);

    private long offer(int count, int bytes, boolean demanded) {
        return IntStream.range(0, count)
                .filter(i -> queue.offer(bytes, demanded, () -> {}))
                .count();
    }

    @Test
    void shouldLeaveCapacityForReadersThatWaitAndBoundThemToo() {
        assertThat(offer(100, MB, false)).isEqualTo(24);
        assertThat(offer(50_000, 10, true)).isEqualTo(8 + 4_096);
        assertThat(running).hasSize(32);

        running.remove().run();

        assertThat(running).hasSize(32);
        assertThat(offer(1, 10, false)).isZero();
    }

    @Test
    void shouldBoundTheMemoryOfLargeChunks() {
        assertThat(offer(10, 16 * MB, true)).isEqualTo(10);

        assertThat(running).hasSize(2);
    }
}
