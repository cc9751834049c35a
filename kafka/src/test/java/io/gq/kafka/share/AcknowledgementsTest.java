package io.gq.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.TopicId;
import io.gq.core.service.ShareGroupService.Acknowledgement;
import io.gq.core.service.ShareGroupService.Partition;
import java.util.UUID;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcknowledgementsTest {

    private static final Partition PARTITION = new Partition(new TopicId(new UUID(1, 1)), 0);

    private final Acknowledgements acknowledgements = new Acknowledgements(false);

    @Test
    void shouldCombineOffsetsOfOneTypeIntoRanges() {
        add(0, 3, "1123");
        add(10, 1_000_000_000_000L, "0");

        assertThat(acknowledgements.ranges(PARTITION))
                .containsExactly(
                        new Acknowledgement(0, 2, Acknowledgement.Type.ACCEPT),
                        new Acknowledgement(2, 3, Acknowledgement.Type.RELEASE),
                        new Acknowledgement(3, 4, Acknowledgement.Type.REJECT),
                        new Acknowledgement(10, 1_000_000_000_001L, Acknowledgement.Type.ACCEPT));
    }

    @ParameterizedTest
    @CsvSource({"4,6,1", "7,6,1", "5,7,11", "5,5,''", "5,5,9", "5,5,4", "5,9223372036854775807,1"})
    void shouldRejectInvalidBatch(long first, long last, String types) {
        add(0, 4, "1");
        add(first, last, types);

        assertThatThrownBy(() -> acknowledgements.ranges(PARTITION)).isInstanceOf(InvalidRequestException.class);
    }

    private void add(long first, long last, String digits) {
        acknowledgements.add(
                PARTITION,
                first,
                last,
                digits.chars().mapToObj(digit -> (byte) (digit - '0')).toList());
    }
}
