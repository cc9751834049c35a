package io.gq.core.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DebounceTest {

    private static final Debounce DEBOUNCE = new Debounce(5, OptionalLong.of(9));

    private static RecordHeader header(String name, String value) {
        return new RecordHeader(name, UTF_8.encode(value));
    }

    private static void check(@Nullable String key, RecordHeader... others) {
        List<RecordHeader> headers = new ArrayList<>(DEBOUNCE.headers());
        headers.addAll(List.of(others));
        Debounce.check(
                new Record(0, 0, key == null ? null : UTF_8.encode(key), null, headers), BrokerHeaders.of(headers));
    }

    @Test
    void shouldReadWhatItWrites() {
        Debounce withoutMax = new Debounce(0, OptionalLong.empty());

        assertThat(Debounce.in(DEBOUNCE.headers())).contains(DEBOUNCE);
        assertThat(Debounce.in(withoutMax.headers())).contains(withoutMax);
        assertThat(Debounce.in(List.of(header("other", "5")))).isEmpty();
    }

    @Test
    void shouldIgnoreInvalidHeadersOfAStoredRecord() {
        assertThat(Debounce.in(List.of(header(Debounce.WAIT, "soon")))).isEmpty();
        assertThat(Debounce.in(List.of(header(Debounce.MAX, "5")))).isEmpty();
    }

    @Test
    void shouldRejectTimesOutOfRange() {
        assertThatThrownBy(() -> new Debounce(-1, OptionalLong.empty()))
                .hasMessageStartingWith("debounce_ms: -1 (expected: 0 to");
        assertThatThrownBy(() -> new Debounce(BrokerHeaders.TIME_MS_MAX + 1, OptionalLong.empty()))
                .hasMessageEndingWith("a year)");
        assertThatThrownBy(() -> new Debounce(5, OptionalLong.of(4)))
                .hasMessageStartingWith("debounce_max_ms: 4 (expected: 5 to");
    }

    @Test
    void shouldAcceptOnlyAJobWithAKeyThatIsNotDelayed() {
        RecordHeader id = header(BrokerHeaders.ID, "a");
        check("k", id);

        assertThatThrownBy(() -> check("k")).hasMessageContaining("a job with an id and a key");
        assertThatThrownBy(() -> check(null, id)).hasMessageContaining("a job with an id and a key");
        assertThatThrownBy(() -> check("k", id, header(BrokerHeaders.DELIVER_AFTER, "1")))
                .hasMessageContaining("neither delayed");
    }
}
