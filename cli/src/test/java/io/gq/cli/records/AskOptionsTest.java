package io.gq.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.support.UsageException;
import io.gq.client.producer.ProducerRecord;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AskOptionsTest {

    private final AskOptions options = new AskOptions();

    @Test
    void shouldAskOnlyForWhatWasSaid() {
        options.check();
        ProducerRecord record = ProducerRecord.ofText("t", "x");
        assertThat(options.ask(record)).isEqualTo(record);

        options.deliverAt = "1893456000000";
        options.priority = 0;
        options.check();
        assertThat(options.ask(record).headers().toString()).isEqualTo("[gq-deliver-at=1893456000000, gq-priority=0]");
    }

    @Test
    void shouldNameTheOptionThatNoBrokerTakes() {
        options.priority = 10;
        assertRefused("--priority: 10 (expected: 0 to 9)");
        options.priority = null;
        options.delay = Duration.ofDays(400);
        assertRefused("--delay: 400d (expected: 1ms to 366d)");
        options.deliverAt = "tomorrow";
        assertRefused("--delay and --deliver-at cannot be combined");
        options.delay = null;
        assertRefused("--deliver-at: 'tomorrow' (expected: 2026-01-31");
    }

    private void assertRefused(String message) {
        assertThatThrownBy(options::check).isInstanceOf(UsageException.class).hasMessageContaining(message);
    }
}
