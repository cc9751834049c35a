package io.gq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JobExtrasTest {

    private static final OptionalLong NO_TIME = OptionalLong.empty();
    private static final OptionalLong TIME = OptionalLong.of(1_800_000_000_000L);

    private static Record stored(String id, Duration delay, JobExtras extras) {
        JobEncoding job = new JobEncoding(
                        id, null, "", Duration.ZERO, delay, 0, OptionalInt.empty(), List.of(), false, extras)
                .validated("attempts");
        return new Record(0, 0, job.recordKey(), null, job.headers());
    }

    private static boolean seals(Record record) {
        return BatchHeaders.check(record, BrokerHeaders.of(record.headers()));
    }

    @Test
    void shouldStoreTheRunTimeTheHeadersAndTheBatch() {
        Record job = stored("a", Duration.ZERO, new JobExtras(TIME, Map.of("traceparent", "00-1"), "b", ""));

        assertThat(BrokerHeaders.of(job.headers()).deliverAtMs()).isEqualTo(TIME);
        assertThat(JobExtras.headersOf(job.headers())).isEqualTo(Map.of("traceparent", "00-1"));
        assertThat(BatchHeaders.member(job.headers())).isEqualTo("b");
        assertThat(seals(job)).isFalse();
    }

    @Test
    void shouldSealOnlyWithTheIdOfTheCompletionJob() {
        JobExtras completion = new JobExtras(NO_TIME, Map.of(), "outer", "b");
        Record job = stored("b@completion", Duration.ZERO, completion);

        assertThat(seals(job)).isTrue();
        assertThat(BatchHeaders.awaited(job.headers())).isEqualTo("b");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> seals(stored("other", Duration.ZERO, completion)))
                .withMessageContaining("BATCH@completion");
    }

    @Test
    void shouldRejectFieldsThatContradictEachOtherOrTheBroker() {
        Map<String, String> tooMany = IntStream.rangeClosed(0, JobExtras.HEADERS_MAX)
                .boxed()
                .collect(Collectors.toMap(i -> "h" + i, i -> ""));
        Map<String, Runnable> cases = Map.of(
                "run_at_ms: 1800000000 ",
                        () -> new JobExtras(OptionalLong.of(1_800_000_000), Map.of(), "", "").encode(),
                "number of headers: 101", () -> new JobExtras(NO_TIME, tooMany, "", "").encode(),
                "headers: 'gq-id'", () -> new JobExtras(NO_TIME, Map.of("gq-id", "x"), "", "").encode(),
                "batch that it waits for", () -> new JobExtras(NO_TIME, Map.of(), "b", "b").encode(),
                "either delay_ms or run_at_ms",
                        () -> stored("a", Duration.ofSeconds(1), new JobExtras(TIME, Map.of(), "", "")),
                "no key, delay_ms or run_at_ms",
                        () -> stored("a", Duration.ZERO, new JobExtras(TIME, Map.of(), "", "b")));

        cases.forEach((message, action) ->
                assertThatIllegalArgumentException().isThrownBy(action::run).withMessageContaining(message));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "two\nlines", "\uFFFD"})
    void shouldRejectTheNameOfABatch(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> BatchHeaders.checkName(name))
                .withMessageStartingWith("batch: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", " dead=9 batch=x ", "語\u2028"})
    void shouldPassTheSummedCountsOfABatchWithAnyName(String name) {
        BatchTally sum = new BatchTally(0, 1, 2, 3, 1, 6, 9).plus(new BatchTally(0, 10, 20, 30, 0, 60, 7));
        List<RecordHeader> headers = List.of(sum.result(name).header());

        assertThat(BatchResult.in(headers)).contains(new BatchResult(name, 11, 22, 33));
        assertThat(BatchResult.in(List.of())).isEmpty();
    }
}
