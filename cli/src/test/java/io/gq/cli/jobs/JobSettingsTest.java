package io.gq.cli.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.support.UsageException;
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

class JobSettingsTest {

    @TempDir
    Path folder;

    private final List<String> said = new ArrayList<>();

    private JobSettings read(String text, Charset charset) throws IOException {
        Path file = folder.resolve("worker.yaml");
        Files.write(file, text.getBytes(charset));
        return JobSettings.read(file, said::add);
    }

    @Test
    void shouldReadTheKeysOfOtherJobQueuesAndNameThoseThatMeanNothing() throws IOException {
        JobSettings settings = read("""
                worker:
                  worker_count: 20
                  task_timeout: 10s
                max_retry: 3
                snapshot:
                  interval_seconds: 10
                """, StandardCharsets.UTF_8);

        assertThat(settings).isEqualTo(new JobSettings(20, Duration.ofSeconds(10), 4));
        assertThat(said).singleElement().asString().contains("snapshot.interval_seconds is not a worker setting");
    }

    @Test
    void shouldCountTheFirstAttemptInMaxAttempts() throws IOException {
        assertThat(read("max_attempts: 4", StandardCharsets.UTF_8).attemptsMax())
                .isEqualTo(4);
    }

    @Test
    void shouldReadFilesAsEditorsSaveThem() throws IOException {
        assertThat(read("\ufeffworker_count: 5\r\n", StandardCharsets.UTF_16LE).workers())
                .isEqualTo(5);
        assertThat(read("", StandardCharsets.UTF_8)).isEqualTo(JobSettings.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "worker_count: many, worker_count: 'many' (expected: 1 to",
        "worker_count: 0, worker_count: '0' (expected: 1 to",
        "task_timeout: 10, task_timeout: '10' (expected: a number with a unit",
        "- 1, no settings",
        "worker:~\tworker_count: 2, line 2: invalid YAML: a tab",
        "a: &n 2~worker_count: *n, alias *n",
        "a: 1~---~worker_count: 2, second YAML document",
        "max_retry: 1~worker:~  max_retry: 2, line 3: max_retry is set twice",
        "max_retry: 1~max_attempts: 2, line 2: Set either max_attempts or max_retry",
        "max_attempts: 0, max_attempts: '0' (expected: 1 to",
        "'a: [', line",
    })
    void shouldNameWhatIsWrong(String text, String expected) {
        assertThatThrownBy(() -> read(text.replace('~', '\n'), StandardCharsets.UTF_8))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("worker.yaml")
                .hasMessageContaining(expected);
    }
}
