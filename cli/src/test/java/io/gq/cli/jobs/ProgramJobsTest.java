package io.gq.cli.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.jobs.JobFailedException;
import io.gq.core.queue.Settlement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs real shells, with setsid, with only bash, and with neither. */
@Timeout(60)
class ProgramJobsTest {

    @TempDir
    Path folder;

    private ProgramSupervisor supervisor(String tool) throws IOException {
        if (!tool.equals("neither")) {
            Optional<Path> installed = Stream.of("/usr/bin", "/bin")
                    .map(bin -> Path.of(bin, tool))
                    .filter(Files::isExecutable)
                    .findFirst();
            Assumptions.assumeTrue(installed.isPresent());
            Files.createSymbolicLink(folder.resolve(tool), installed.orElseThrow());
        }
        return new ProgramSupervisor(folder.toString());
    }

    private String run(ProgramSupervisor supervisor, String command) throws Exception {
        return new ProgramJobs(supervisor, command, "jobs", List.of(65), Settlement.RESULT_BYTES_MAX)
                .run(StandardCharsets.UTF_8.encode("first\nsecond"), Map.of("DIR", folder.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"setsid", "bash", "neither"})
    void shouldPassInputOutputAndExitCode(String tool) throws Exception {
        try (ProgramSupervisor supervisor = supervisor(tool)) {
            assertThat(run(supervisor, "cat")).isEqualTo("first\nsecond");
            assertThatThrownBy(() -> run(supervisor, "seq 3000; echo DISKFULL >&2; exit 65"))
                    .hasMessageStartingWith("exit code 65: ")
                    .hasMessageEndingWith("DISKFULL")
                    .isInstanceOfSatisfying(
                            JobFailedException.class,
                            e -> assertThat(e.retriable()).isFalse());
        }
    }

    @Test
    void shouldKeepTheLast64KilobytesAsValidText() throws Exception {
        try (ProgramSupervisor supervisor = supervisor("neither")) {
            assertThat(run(supervisor, "seq 200000; printf end"))
                    .hasSize(65_536)
                    .endsWith("\n200000\nend");
            String binary = run(supervisor, "head -c 100000 /dev/zero | tr '\\0' '\\377'; printf end");
            assertThat(binary).endsWith("\ufffdend");
            assertThat(binary.getBytes(StandardCharsets.UTF_8)).hasSizeBetween(65_534, 65_536);
            assertThatThrownBy(() -> run(supervisor, "seq 200000; exit 1"))
                    .message()
                    .endsWith("200000")
                    .hasSizeBetween(3_900, Settlement.CAUSE_MAX);
        }
    }

    @Test
    void shouldPassOnlyTraceContextThatAnEnvironmentCanHold() {
        assertThat(JobEnvironment.traceContext(Map.of("other", "x"))).isEmpty();
        assertThat(JobEnvironment.traceContext(
                        Map.of("traceparent", "00-ab", "tracestate", "a\0b", "baggage", "x".repeat(200_000))))
                .isEqualTo(Map.of("TRACEPARENT", "00-ab", "TRACESTATE", "", "BAGGAGE", ""));
    }

    @Test
    void shouldKeepOutputWhileABackgroundProcessHoldsThePipe() throws Exception {
        try (ProgramSupervisor supervisor = supervisor("neither")) {
            assertThat(run(supervisor, "sleep 3 & echo result; sleep 0.1")).isEqualTo("result");
        }
    }

    @ParameterizedTest
    @CsvSource({"setsid,true", "setsid,false", "bash,true", "bash,false", "neither,true", "neither,false"})
    void shouldKillDescendantsOnInterruptOrWhenTheWorkerIsGone(String tool, boolean interrupt) throws Exception {
        boolean grouped = !tool.equals("neither");
        Assumptions.assumeTrue(grouped || Files.exists(Path.of("/proc/self/stat")));
        String child = "sleep 120 & echo $! > \"$DIR/pid\"";
        Path pidFile = folder.resolve("pid");
        ProgramSupervisor supervisor = supervisor(tool);
        try {
            FutureTask<String> job = new FutureTask<>(
                    () -> run(supervisor, (grouped ? "(" + child + ")" : child) + "; sleep 120; touch \"$DIR/after\""));
            Thread thread = new Thread(job);
            thread.start();
            await().until(() -> Files.exists(pidFile) && Files.size(pidFile) > 0);
            ProcessHandle descendant = ProcessHandle.of(
                            Long.parseLong(Files.readString(pidFile).strip()))
                    .orElseThrow();
            assertThat(run(supervisor, "echo another job")).isEqualTo("another job");
            assertThat(descendant.info().command()).isPresent();

            if (interrupt) {
                thread.interrupt();
            } else {
                supervisor.close();
            }

            thread.join();
            // Unlike isAlive(), this also holds for a zombie that no init process reaps.
            await().until(() -> descendant.info().command().isEmpty());
            assertThat(folder.resolve("after")).doesNotExist();
        } finally {
            supervisor.close();
        }
    }
}
