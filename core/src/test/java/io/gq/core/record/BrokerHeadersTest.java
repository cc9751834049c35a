package io.gq.core.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerHeadersTest {

    @Test
    void theyAreReadFromTextAndOthersAreLeftAlone() {
        BrokerHeaders read = BrokerHeaders.of(List.of(
                header("trace", "x"),
                header("gq-dead-cause", "not one of them"),
                header("gq-deliver-after", "1500"),
                header("gq-priority", "9"),
                header("gq-retry", "10, 20,30")));

        assertThat(read.dueMs(1_000)).isEqualTo(2_500);
        assertThat(read.priority()).isEqualTo(9);
        assertThat(read.retryMs()).containsExactly(10L, 20L, 30L);
        assertThat(read.timeToLiveMs()).isEmpty();
        assertThat(BrokerHeaders.of(List.of(header("gq-dead-cause", "1")))).isEqualTo(BrokerHeaders.NONE);
    }

    @Test
    void shouldRecognizeEveryKindOfDelay() {
        for (RecordHeader delay :
                List.of(header("gq-deliver-at", "1"), header("gq-deliver-after", "1"), header("gq-every", "1000"))) {
            assertThat(BrokerHeaders.delay(List.of(header("trace", "x"), delay)))
                    .isTrue();
            assertThat(BrokerHeaders.of(List.of(delay)).delayed()).isTrue();
        }
        assertThat(BrokerHeaders.delay(List.of(header("gq-priority", "1")))).isFalse();
    }

    @Test
    void shouldRejectInvalidJobHeadersButIgnoreThemInTheLog() {
        for (List<RecordHeader> headers : List.of(
                List.of(header("gq-id", "")),
                List.of(header("gq-id", "a" + (char) 0xfffd)),
                List.of(header("gq-id", "a".repeat(231)), header("gq-every", "1000")),
                List.of(header("gq-tags", "not a tag!")),
                List.of(header("gq-retry", "1,".repeat(100) + "1")))) {
            assertThatThrownBy(() -> BrokerHeaders.of(headers))
                    .hasMessageStartingWith("header " + headers.get(0).key());
            assertThat(BrokerHeaders.orNone(headers)).isEqualTo(BrokerHeaders.NONE);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "gq-priority, 10, 0 to 9",
        "gq-priority, high, 0 to 9",
        "gq-ttl, 0, from 1 to",
        "gq-deliver-after, 99999999999999, from 0 to",
        "gq-attempts-max, -1, from 1 to 1000",
        "gq-retry, '1,,2', from 0 to",
    })
    void whatNobodyCanMeanIsRefusedByName(String name, String value, String expected) {
        assertThatThrownBy(() -> BrokerHeaders.of(List.of(header(name, value))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(name)
                .hasMessageContaining(expected);
    }

    @Test
    void oneTimeToDeliverIsEnough() {
        assertThatThrownBy(
                        () -> BrokerHeaders.of(List.of(header("gq-deliver-at", "1"), header("gq-deliver-after", "1"))))
                .hasMessageContaining("one of them");
    }

    @Test
    void aBatchSaysThatARecordAsks() {
        assertThat(batch("gq-priority").asks()).isTrue();
        assertThat(batch("gq-dead-cause").asks()).isFalse();
        assertThat(batch("gq-priority").compression()).isEqualTo(Compression.NONE);
        RecordBatches.checkProduced(bytes("gq-priority"), 1_000);
    }

    private static RecordBatch batch(String header) {
        return RecordBatch.at(bytes(header), 0);
    }

    private static ByteBuffer bytes(String header) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 100);
        builder.append(1, null, null, List.of(header(header, "1")));
        builder.append(1, null, null, List.of());
        return builder.build();
    }

    private static RecordHeader header(String name, String value) {
        return new RecordHeader(name, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)));
    }
}
