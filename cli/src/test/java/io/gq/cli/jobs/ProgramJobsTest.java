package io.gq.cli.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.jobs.JobFailedException;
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
        return new ProgramJobs(supervisor, command, "jobs", List.of(65))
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
