package io.gq.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.record.Compression;
import org.junit.jupiter.api.Test;

class SendTimerTest {

    private static final long LINGER = 1_000_000;
    private static final long TIMEOUT = 90_000_000;
    private static final long REQUEST_TIMEOUT = 10_000_000;

    private final FakeSenderHost host = new FakeSenderHost();
    private final PartitionQueue queue = new PartitionQueue(FakeSenderHost.TP, LINGER, batch -> {});
    private final InFlight inFlight = new InFlight();
    private int advanced;
    private final SendTimer timer = new SendTimer(queue, inFlight, host, REQUEST_TIMEOUT, () -> advanced++);

    private void append(long timeoutNanos) {
        ProducerRecord record = ProducerRecord.ofText("t", "a");
        queue.append(new PartitionQueue.Item(record, 0, 1, timeoutNanos, 0, 100, Compression.NONE));
    }

    @Test
    void shouldSleepIfThereIsNothingToSend() {
        timer.set(0, 0, true);
        assertThat(host.timers).isEmpty();
    }

    @Test
    void shouldWakeWhenTheOpenBatchHasLingered() {
        append(TIMEOUT);
        timer.set(0, 0, true);
        assertThat(host.timers).containsOnlyKeys(LINGER);
        host.timers.pollFirstEntry().getValue().run();
        assertThat(advanced).isOne();
    }

    @Test
    void shouldWakeWhenItMaySendAgain() {
        append(TIMEOUT);
        timer.set(0, 5_000_000, true);
        assertThat(host.timers).containsOnlyKeys(5_000_000L);
        timer.set(0, 3_000_000, true);
        assertThat(host.timers).as("one timer, the earlier one").containsOnlyKeys(3_000_000L);
        timer.set(0, 6_000_000, true);
        assertThat(host.timers).containsOnlyKeys(3_000_000L);
    }

    @Test
    void shouldWakeAtTheFirstDeadline() {
        append(2_000_000);
        timer.set(0, 5_000_000, true);
        assertThat(host.timers).containsOnlyKeys(2_000_000L);
    }

    @Test
    void shouldWatchOverABatchThatCannotBeSentAndHasADistantDeadline() {
        append(TIMEOUT);
        timer.set(2 * LINGER, 0, true);
        assertThat(host.timers).hasSize(1);
    }

    @Test
    void shouldWatchOverWhatIsInFlight() {
        inFlight.add(new ProducerBatch(FakeSenderHost.TP, Compression.NONE, 512, 0, TIMEOUT, false));
        timer.set(0, 0, false);
        assertThat(host.timers).containsOnlyKeys(REQUEST_TIMEOUT);
    }

    @Test
    void shouldMeasureTheRequestTimeoutFromTheSend() {
        ProducerBatch batch = new ProducerBatch(FakeSenderHost.TP, Compression.NONE, 512, 0, TIMEOUT, false);
        batch.outstanding = 1;
        batch.sentNanos = -1_000_000;
        inFlight.add(batch);
        timer.set(0, 0, false);
        assertThat(host.timers).containsOnlyKeys(REQUEST_TIMEOUT - 1_000_000);
    }
}
