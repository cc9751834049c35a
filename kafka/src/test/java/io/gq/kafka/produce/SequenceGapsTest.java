package io.gq.kafka.produce;

import static org.apache.kafka.common.protocol.Errors.MESSAGE_TOO_LARGE;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.NOT_LEADER_OR_FOLLOWER;
import static org.apache.kafka.common.protocol.Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.kafka.api.CloseConnectionException;
import io.gq.kafka.api.KafkaErrors;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SequenceGapsTest {
    private final SequenceGaps gaps = new SequenceGaps();

    @ParameterizedTest
    @EnumSource(names = {"THROTTLED", "DISK_FULL", "TIMEOUT", "LEADER_NOT_AVAILABLE"})
    void shouldRepeatARetriableErrorForTheBatchesPipelinedBehindIt(ErrorCode code) {
        Errors retriable = KafkaErrors.ofPartition(new BrokerException(code, ""));
        report(0, 0, Integer.MAX_VALUE - 1, retriable);

        assertThat(report(0, 0, Integer.MAX_VALUE, OUT_OF_ORDER_SEQUENCE_NUMBER))
                .isEqualTo(retriable);
        assertThat(report(0, 0, Integer.MAX_VALUE - 1, NONE)).isEqualTo(NONE);
        assertThat(report(0, 0, 0, OUT_OF_ORDER_SEQUENCE_NUMBER)).isEqualTo(retriable);
    }

    @Test
    void shouldReportTheGapOnceTheClientHasGivenUpTheMissingBatch() {
        report(0, 0, 5, NOT_LEADER_OR_FOLLOWER);
        assertThat(report(0, 0, 6, OUT_OF_ORDER_SEQUENCE_NUMBER)).isEqualTo(NOT_LEADER_OR_FOLLOWER);
        assertThat(report(0, 0, 6, OUT_OF_ORDER_SEQUENCE_NUMBER)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void shouldHideNothingInAnotherEpochOrPartitionOrAfterAFatalError() {
        report(0, 0, 5, NOT_LEADER_OR_FOLLOWER);
        report(1, 0, 5, MESSAGE_TOO_LARGE);
        assertThat(report(0, 1, 6, OUT_OF_ORDER_SEQUENCE_NUMBER)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(report(1, 0, 6, OUT_OF_ORDER_SEQUENCE_NUMBER)).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void shouldCloseTheConnectionInsteadOfForgettingAGap() {
        IntStream.range(0, SequenceGaps.PARTITIONS_MAX)
                .forEach(partition -> report(partition, 0, 0, NOT_LEADER_OR_FOLLOWER));
        assertThatThrownBy(() -> report(-1, 0, 0, NOT_LEADER_OR_FOLLOWER)).isInstanceOf(CloseConnectionException.class);
    }

    private Errors report(int partition, int epoch, int sequence, Errors result) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 128).producer(7, (short) epoch, sequence);
        batch.append(0, null, null, List.of());
        return gaps.report(new SequenceGaps.Partition("orders", partition), RecordBatch.at(batch.build(), 0), result);
    }
}
