package io.gq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.record.Debounce;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DebouncedJobTest {

    private static final Debounce DEBOUNCE = new Debounce(5, OptionalLong.of(9));

    private static JobEncoding job(@Nullable String key, Duration delay) {
        JobExtras extras = JobExtras.NONE
                .withDebounce(DEBOUNCE)
                .withFormat(JobFormat.TEXT)
                .withBackoff(List.of())
                .withTimeToLive(Duration.ZERO);
        return new JobEncoding("a", key, "", Duration.ZERO, delay, 0, OptionalInt.empty(), List.of(), false, extras)
                .validated("attempts");
    }

    @Test
    void shouldStoreItsTimesInHeaders() {
        assertThat(JobOptions.of(job("k", Duration.ZERO).headers()).debounce()).isEqualTo(DEBOUNCE);
    }

    @Test
    void shouldNeedAKeyAndNoDelay() {
        assertThatThrownBy(() -> job(null, Duration.ZERO)).hasMessageContaining("needs a key");
        assertThatThrownBy(() -> job("k", Duration.ofSeconds(1))).hasMessageContaining("no delay_ms");
    }
}
