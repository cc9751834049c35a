package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.service.ScheduleService.Control;
import io.gq.core.service.ScheduleService.Status;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduleControlTest {

    private final DelayedPartition partition = new DelayedPartition(4);
    private final DelayedPartition other = new DelayedPartition(4);
    private final long startMs = partition.clock.millis();

    @BeforeEach
    void connect() {
        partition.sender = (source, target, firings) -> other.dispatcher.receive(firings);
    }

    private void put(int target, long everyMs) {
        List<Record> record = List.of(DelayedPartition.record("tick", BrokerHeaders.EVERY, everyMs));
        partition
                .dispatcher
                .put("n", target, DelayedPartition.batch(Compression.NONE, record), false)
                .join();
    }

    private void control(Control control) {
        partition.dispatcher.control("n", control, any -> {}).join();
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            partition.pass(1_000);
        }
    }

    private List<Long> firedSeconds(int target) {
        return (target == 0 ? partition : other)
                .records().stream()
                        .map(record -> (record.timestampMs() - startMs) / 1_000)
                        .toList();
    }

    private Status status() {
        return partition.dispatcher.records().named("n").orElseThrow().status();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldKeepItsRhythmThroughAPauseAndExtraFirings(int target) throws IOException {
        put(target, 10_000);
        pass(13);
        control(Control.FIRE);
        assertFails(partition.dispatcher.control("n", Control.FIRE, any -> {}), ErrorCode.NOT_READY);
        pass(9);
        control(Control.PAUSE);
        put(target, 10_000);
        partition.restart();
        pass(20);
        control(Control.FIRE);
        pass(12);
        assertThat(status()).isEqualTo(new Status(true, false, startMs + 42_000, 0));
        control(Control.RESUME);
        pass(7);

        assertThat(firedSeconds(target)).containsExactly(10L, 13L, 20L, 42L, 60L);
    }

    @Test
    void shouldStayPausedWithANewRule() {
        put(0, 10_000);
        control(Control.PAUSE);
        put(0, 3_000);
        pass(10);
        control(Control.RESUME);
        pass(3);

        assertThat(firedSeconds(0)).containsExactly(12L);
    }

    @Test
    void shouldFinishAFiringThatWasInFlightWhenItWasPaused() {
        put(1, 10_000);
        partition.sender = DelayedPartition.UNREACHABLE;
        pass(11);
        control(Control.PAUSE);
        connect();
        pass(20);

        assertThat(firedSeconds(1)).containsExactly(10L);
    }

    @Test
    void shouldRejectControlsAndStoreNoStatusAtLevel3() {
        partition.level = 3;
        put(0, 1_000);
        pass(1);

        assertFails(partition.dispatcher.control("n", Control.PAUSE, any -> {}), ErrorCode.UNSUPPORTED_VERSION);
        assertThat(status()).isEqualTo(Status.NONE);
    }
}
