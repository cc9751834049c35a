package io.gq.cli.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.support.UsageException;
import io.gq.client.jobs.NewJob;
import io.gq.core.record.Debounce;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JobFileTest {

    private List<NewJob> jobs(String text, Charset charset) throws IOException {
        try (JobFile jobs = new JobFile("jobs.json")) {
            jobs.load(new ByteArrayInputStream(text.getBytes(charset)));
            List<NewJob> all = new ArrayList<>();
            jobs.forEach(input -> all.add(input.job()));
            assertThat(all).hasSize((int) jobs.count());
            return all;
        }
    }

    private List<NewJob> jobs(String text) throws IOException {
        return jobs(text, StandardCharsets.UTF_8);
    }

    @Test
    void shouldReadAllThatAJobSays() throws IOException {
        NewJob job = jobs("""
                [{"id": "a", "payload": {"n": 1}, "type": "mail", "key": "ada", "timeout_ms": 500, "delay_ms": 60000, "priority": 9,
                  "max_retry": 2}]""").get(0);
        assertThat(StandardCharsets.UTF_8.decode(job.payload().duplicate()).toString())
                .isEqualTo("{\"n\": 1}");
        assertThat(job.type()).isEqualTo("mail");
        assertThat(job.key()).isEqualTo("ada");
        assertThat(job.timeout()).isEqualTo(Duration.ofMillis(500));
        assertThat(job.delay()).isEqualTo(Duration.ofMinutes(1));
        assertThat(job.priority()).isEqualTo(9);
        assertThat(job.attemptsMax()).hasValue(3);
    }

    @Test
    void shouldReadDebouncing() throws IOException {
        assertThat(jobs("""
                        {"key": "k", "debounce_ms": 0}
                        {"key": "k", "debounce_ms": 500, "debounce_max_ms": 9000}
                        {"key": "k", "debounce_ms": null}"""))
                .extracting(job -> job.debounce().orElse(null))
                .containsExactly(
                        new Debounce(0, OptionalLong.empty()), new Debounce(500, OptionalLong.of(9_000)), null);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'debounce_ms': 5}",
                "{'key': 'k', 'debounce_max_ms': 5}",
                "{'key': 'k', 'debounce_ms': 5, 'debounce_max_ms': 4}",
                "{'key': 'k', 'debounce_ms': 5, 'delay_ms': 1}",
                "{'key': 'k', 'debounce_ms': -1}"
            })
    void shouldRejectInvalidDebouncing(String job) {
        assertThatThrownBy(() -> jobs(job.replace('\'', '"')))
                .isInstanceOf(UsageException.class)
                .hasMessageContainingAll("line 1", "debounce");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[{\"id\": 1}, {\"id\": \"2\"}]",
                "[{\"id\": 1},\r\n{\"id\": 2},\r\n]\r\n",
                "{\"id\": 1}\n{\"id\": 2}\n",
                "{\"id\": 1}\r\n\r\n{\"id\": 2}",
                "\ufeff[{\"id\": 1}, {\"id\": 2}]"
            })
    void shouldReadFilesAsPeopleSaveThem(String text) throws IOException {
        assertThat(jobs(text)).extracting(NewJob::id).containsExactly("1", "2");
        if (text.startsWith("\ufeff")) {
            assertThat(jobs(text, StandardCharsets.UTF_16LE))
                    .extracting(NewJob::id)
                    .containsExactly("1", "2");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "[{},~{\"max_attempts\": 2, \"max_retry\": 1}]|line 2: A job can have either max_attempts or max_retry",
                "{\"max_attempts\": 0}|max_attempts: 0 (expected: an integer from 1",
                "{\"payload\": 1, \"payload_base64\": \"AA==\"}|either payload or payload_base64",
                "{\"payload_base64\": \"!\"}|(expected: Base64)",
                "{\"run_at_ms\": 1800000000}|run_at_ms: 1800000000 (expected: milliseconds",
                "{\"run_at_ms\": 99999999999999}|at most a year ahead",
                "{\"headers\": {\"gq-id\": \"x\"}}|does not start with gq-",
                "{\"headers\": {\"a\": null}}|headers.a: null (expected: a string)",
                "{\"headers\": []}|headers: an array",
                "{\"batch\": \"\"}|batch: ''",
                "{\"replace\": 1}|replace: 1 (expected: true or false)",
                "[{\"id\": 1},~{\"id\": \"1\"}]|line 2: Job '1' has the same id and key",
                "{\"id\": 1, \"timeout\": 3}|line 1: timeout: unknown",
                "{\"id\": 1, \"timeout_ms\": -3}|line 1: timeout_ms: -3",
                "{\"id\": 1, \"priority\": \"high\"}|line 1: priority: \"high\"",
                "{\"id\": 1, \"priority\": 10}|priority",
                "{\"id\": \"\"}|line 1: id: ''",
                "{\"id\": 1}~{\"id\": 2|line 2: invalid JSON: Unexpected end-of-input",
                "{\"id\": 1}~17|line 2: job: 17 (expected: an object",
                "[]|no jobs",
                "{\"id\": 1, \"id\": 2}|id appears twice",
                "{\"id\": 1, \"delay_ms\": 1.5}|delay_ms: 1.5",
                "{\"id\": 1, \"payload\": \"\\ud800\"}|unpaired surrogate",
                "{\"id\": 1, \"payload\": [1,|invalid JSON",
                "id,payload~1,2|line 1: invalid JSON"
            })
    void shouldNameLineAndFieldOfAMistake(String text, String told) {
        assertThatThrownBy(() -> jobs(text.replace('~', '\n')))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(told);
    }

    private static String payload(NewJob job) {
        return StandardCharsets.UTF_8.decode(job.payload()).toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"a\":12345678901234567.89, \"b\":25000000.00,\n \"c\":1e400, \"a\":-0}",
                "[\"\\u00e9\\/ é😀 ,]\", {}, [ ]]",
                "1.50",
                "false"
            })
    void shouldCopyPayloadsExactlyAcrossBufferBoundaries(String payload) throws IOException {
        String text = IntStream.range(0, 3_000)
                .mapToObj(i -> "{\"payload\":" + " ".repeat(i % 7) + payload + ",\"id\":" + i + "}")
                .collect(Collectors.joining("\n"));
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(jobs(text, charset).stream().map(JobFileTest::payload).distinct())
                    .containsExactly(payload);
        }
    }

    @Test
    void shouldAcceptNullFieldsWholeDecimalsTrailingCommasAndOneIdForSeveralKeys() throws IOException {
        List<NewJob> jobs = jobs(
                "{\"id\": 1, \"key\": null, \"timeout_ms\": 5000.0, \"payload\": {\"a\": [1, ],}} {\"id\": 1, \"key\": 42}");
        assertThat(jobs).extracting(NewJob::key).containsExactly(null, "42");
        assertThat(jobs.get(0).timeout()).isEqualTo(Duration.ofSeconds(5));
        assertThat(payload(jobs.get(0))).isEqualTo("{\"a\": [1 ]}");
    }

    @Test
    void shouldGiveEachJobWithoutAnIdItsOwnAndRememberOnlyTheFirstThousand() throws IOException {
        try (JobFile jobs = new JobFile("jobs.json")) {
            String text = "{\"id\": \"mine\"}" + "{\"payload\": null}".repeat(10_000);
            jobs.load(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
            List<NewJob> all = new ArrayList<>();
            jobs.forEach(input -> all.add(input.job()));

            assertThat(jobs.withoutId()).isEqualTo(10_000);
            assertThat(all.stream().map(NewJob::id).distinct()).hasSize(10_001);
            assertThat(all).noneMatch(job -> job.payload().hasRemaining());
            assertThat(jobs.generatedIds())
                    .isEqualTo(all.subList(1, 1_001).stream().map(NewJob::id).toList());
        }
    }

    @Test
    void shouldRejectHugeValuesWithAShortMessage() {
        assertThatThrownBy(() -> jobs("\n{\"id\": \"big\", \"payload\": \"" + "x".repeat(17 << 20) + "\"}"))
                .hasMessageContaining("line 2: job 'big': more than");
        assertThatThrownBy(() -> jobs("{\"id\": \"" + "x".repeat(100_000) + "\"}"))
                .message()
                .contains("1 to 255 characters")
                .hasSizeLessThan(200);
    }

    @Test
    void shouldFindTheFirstDuplicateAcrossPasses() throws IOException {
        try (DuplicateFinder finder = new DuplicateFinder(100)) {
            for (int i = 0; i < 3_100; i++) {
                finder.add("key", "job-" + i % 3_000);
            }
            assertThat(finder.firstRepeat()).hasValue(3_000);
        }
    }
}
