package io.gq.cli.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.support.UsageException;
import io.gq.client.jobs.NewJob;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JobFileTest {

    @TempDir
    Path folder;

    private List<NewJob> jobs(String text, Charset charset) throws IOException {
        Path file = folder.resolve("jobs.json");
        Files.write(file, text.getBytes(charset));
        JobFile jobs = new JobFile(file, "jobs.json");
        long count = jobs.check(said -> {});
        List<NewJob> all = new ArrayList<>();
        jobs.forEach(all::add);
        assertThat(all).hasSize((int) count);
        return all;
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
                .isEqualTo("{\"n\":1}");
        assertThat(job.type()).isEqualTo("mail");
        assertThat(job.key()).isEqualTo("ada");
        assertThat(job.timeout()).isEqualTo(Duration.ofMillis(500));
        assertThat(job.delay()).isEqualTo(Duration.ofMinutes(1));
        assertThat(job.priority()).isEqualTo(9);
        assertThat(job.attemptsMax()).hasValue(3);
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
                "[{\"id\": 1},~{\"payload\": 2}]|line 2: id: none",
                "[{\"id\": 1},~{\"id\": \"1\"}]|line 2: id: '1' is there twice",
                "{\"id\": 1, \"timeout\": 3}|line 1: timeout: unknown",
                "{\"id\": 1, \"timeout_ms\": -3}|line 1: timeout_ms: -3",
                "{\"id\": 1, \"priority\": \"high\"}|line 1: priority: \"high\"",
                "{\"id\": 1, \"priority\": 10}|priority",
                "{\"id\": \"\"}|line 1: id: ''",
                "{\"id\": 1}~{\"id\": 2|line 2: no JSON: Unexpected end-of-input",
                "{\"id\": 1}~17|line 2: '17' (expected: a job",
                "[]|no jobs",
                "id,payload~1,2|line 1: no JSON"
            })
    void shouldNameLineAndFieldOfAMistake(String text, String told) {
        assertThatThrownBy(() -> jobs(text.replace('~', '\n')))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(told);
    }
}
