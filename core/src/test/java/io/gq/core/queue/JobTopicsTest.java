package io.gq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class JobTopicsTest {

    private static final String WINDOW = "deduplication_window_ms";

    @Test
    void shouldDeduplicateForAtLeastADay() {
        assertThat(JobTopics.deduplicates(Map.of())).isFalse();
        assertThat(JobTopics.deduplicates(JobTopics.config(Map.of()))).isTrue();
        assertThat(JobTopics.config(Map.of(WINDOW, "1000"))).containsEntry(WINDOW, "86400000");
        assertThat(JobTopics.config(Map.of(WINDOW, "90000000"))).containsEntry(WINDOW, "90000000");
    }

    @Test
    void shouldRequireTheNameOfTheTopic() {
        Function<String, BrokerException> failure = message -> new BrokerException(ErrorCode.CONFLICT, message);

        JobTopics.checkName("mail", "mail", failure);
        assertThatThrownBy(() -> JobTopics.checkName("mail", "orders", failure))
                .hasMessageContaining("mail reads orders");
    }
}
