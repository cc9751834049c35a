package io.gq.core.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gq.core.record.RecordHeader;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JobOptionsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration DAY = Duration.ofDays(1);

    @ParameterizedTest
    @EnumSource(JobFormat.class)
    void shouldDecodeWhatAJobWasEncodedWith(JobFormat format) {
        List<Duration> backoff = List.of(Duration.ZERO, SECOND);
        JobExtras extras = new JobExtras(OptionalLong.empty(), Map.of("a", "b"), "", "")
                .withFormat(format)
                .withBackoff(backoff)
                .withTimeToLive(DAY);
        JobEncoding job = new JobEncoding(
                "id", null, "", SECOND, Duration.ZERO, 0, OptionalInt.of(3), List.of("gpu"), false, extras);

        assertThat(JobOptions.of(job.headers()))
                .isEqualTo(new JobOptions(
                        format, List.of("gpu"), Map.of("a", "b"), SECOND, OptionalInt.of(3), backoff, DAY));
    }

    @Test
    void shouldTakeAnUnknownFormatForNone() {
        assertThat(JobOptions.of(List.of(new RecordHeader(JobFormat.HEADER, UTF_8.encode("avro")))))
                .isEqualTo(JobOptions.NONE);
    }

    @Test
    void shouldLeaveTextUnmarkedOnlyIfItStartsLikeAnObjectOrArray() {
        assertThat(List.of("10115", "null", "\"a\"", "")).map(JobFormat::ofText).containsOnly(JobFormat.TEXT);
        assertThat(List.of("{}", "\n [1]")).map(JobFormat::ofText).containsOnly(JobFormat.UNMARKED);
    }

    @Test
    void shouldNameTheFieldOfAnInvalidBackoffOrExpiry() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JobExtras.NONE.withBackoff(Collections.nCopies(JobExtras.BACKOFFS_MAX + 1, SECOND)))
                .withMessageStartingWith("backoff_ms: 21 delays");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JobExtras.NONE.withBackoff(List.of(SECOND.negated())))
                .withMessageStartingWith("backoff_ms: -1000");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JobExtras.NONE.withTimeToLive(Duration.ofDays(367)))
                .withMessageStartingWith("ttl_ms:");
    }
}
