package io.gq.console.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class QueueFilterTest {

    @Test
    void shouldRejectEmptyTextThatWouldMatchEverything() {
        assertThatThrownBy(() -> new QueueFilter(null, "", null, null, null, null, null, null))
                .hasMessageContaining("is empty");
        assertThatThrownBy(() -> new QueueFilter(null, null, null, null, null, null, "", null))
                .hasMessageContaining("is empty");
    }
}
