package io.gq.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.docs.ProjectFiles;
import io.gq.docs.Words;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The list names every check, and the runner reports what happened to each. The runner's tests give it a list of one-line checks. */
@EnabledOnOs(OS.LINUX)
class ChecksTest {

    @TempDir
    Path temporary;

    private Path clone;

    private record Run(int exitCode, String output) {}

    @Test
    void shouldListEveryCheckScript() throws Exception {
        List<String> scripts = ProjectFiles.all().stream()
                .filter(file -> file.getFileName().toString().matches("check(-.*)?\\.sh"))
                .map(file -> Words.ROOT.relativize(file).toString())
                .toList();

        Run lists = shell(Words.ROOT, ".ci/run --list && tools/run-checks.sh --list");

        assertThat(lists.exitCode()).isZero();
        assertThat(scripts).isNotEmpty().allSatisfy(script -> {
            assertThat(lists.output()).contains(" " + script);
            assertThat(Words.ROOT.resolve(script)).isExecutable();
        });
    }

    @Test
    void shouldContinueAfterFailuresAndEndWithTheTable() throws Exception {
        list("""
                check broken 'echo the cause; exit 3' ci=full
                check slow 'sleep 60' ci=full limit=1
                check quiet 'echo tests failed' ci=full fails='^tests failed'
                check good true ci=short short=--short
                check other false
                """);

        Run run = run("--ci");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.output())
                .containsSubsequence("== broken failed", "the cause", "RESULT")
                .containsPattern("broken +full +failed +\\d+ +exit code 3\nslow +full +failed +\\d+ +stopped at")
                .containsPattern("quiet +full +failed.*\ngood +short +passed.*\n1 of 4 checks passed.*\n$");
    }

    @Test
    void shouldReportWhatDidNotRunWithTheReason() throws Exception {
        list("""
                check unable 'echo "no \\"namespaces\\""; exit 3' unable=3
                check missing true needs=bash,no-such-program
                check endless true short=none
                check good true
                """);

        Run run = run("--short -o json 2> /dev/null");

        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run.output().replace('"', '\''))
                .hasLineCount(1)
                .containsSubsequence("'unable'", "'not run'", "'no \\'namespaces\\''")
                .containsSubsequence("'missing'", "'not run'", "'no-such-program is not on the PATH'")
                .containsSubsequence("'endless'", "'not run'", "'it has no short form'")
                .containsSubsequence("'good'", "'passed'");
        assertThat(run("good").exitCode()).isZero();
        assertThat(run("good misspelled").exitCode()).isEqualTo(2);
    }

    @Test
    void shouldRunNothingOnAFailedBuild() throws Exception {
        list("check build false role=build\ncheck good true\n");

        assertThat(run("good").output()).containsPattern("good +full +not run +0 +the build failed");
        assertThat(run("--no-build good").exitCode()).isZero();
    }

    @Test
    void shouldResumeOnlyForTheSameCommitAndFormWithACleanTree() throws Exception {
        list("check counted 'echo run >> target/runs'\ncheck broken false\n");

        assertThat(runsAfter("")).isEqualTo(1);
        assertThat(runsAfter("")).isEqualTo(1);
        assertThat(run("").output()).containsPattern("broken +full +failed +\\d+ +\\(stored\\)");
        assertThat(runsAfter("--short")).isEqualTo(2);
        assertThat(runsAfter("--again")).isEqualTo(3);
        commit();
        assertThat(runsAfter("")).isEqualTo(4);
        Files.writeString(clone.resolve("new"), "");
        assertThat(runsAfter("")).isEqualTo(5);
        assertThat(runsAfter("")).isEqualTo(6);
        Files.delete(clone.resolve("new"));
        assertThat(runsAfter("")).isEqualTo(7);
    }

    @Test
    void shouldStopAnInterruptedCheckAndResumeWithItsFiles() throws Exception {
        list("""
                check first 'echo run >> target/runs'
                check second '[ -e "$CHECK_DIR/half" ] || { echo $$ > "$CHECK_DIR/half"; exec sleep 60; }'
                """);

        Run interrupted = shell(clone, """
                half=target/check-results/full/second/half
                tools/run-checks.sh &
                until [ -s $half ]; do sleep 0.05; done
                kill $! && wait $!
                echo "exit code $?"
                ! kill -0 "$(cat $half)"
                """);

        assertThat(interrupted.exitCode()).isZero();
        assertThat(interrupted.output())
                .containsPattern("first +full +passed.*\nsecond +full +not run +0 +the run was interrupted")
                .contains("exit code 130");
        assertThat(run("").exitCode()).isZero();
        assertThat(clone.resolve("target/runs")).hasContent("run");
    }

    @Test
    void shouldStartTheNextCheckOnlyWhenNoProcessOfTheLastOneIsLeft() throws Exception {
        list("""
                check stopped '(trap "sleep 1; touch target/cleaned; exit" TERM; sleep 60 & wait) && true' limit=1
                check leaking '[ -e target/cleaned ] || exit 2; sleep 60 & echo $! > target/leaked; exit 1'
                check next '! grep -qs ") [^Z] " "/proc/$(cat target/leaked)/stat"'
                """);

        assertThat(run("").output()).containsPattern("leaking +full +failed +\\d+ +exit code 1\nnext +full +passed");
    }

    @Test
    void shouldReportAFailureThatPrecededAnInterruption() throws Exception {
        list("check waits 'sleep 60' ci=full beside=next\ncheck broken false ci=full\n");

        Run interrupted = shell(clone, """
                tools/run-checks.sh --ci &
                until [ -s target/ci/broken/result ]; do sleep 0.05; done
                kill $! && wait $!
                """);

        assertThat(interrupted.output()).containsPattern("waits +full +not run.*\nbroken +full +failed");
    }

    @Test
    void shouldOverlapOnlyTheMarkedChecksWithTheNextAtTheLowestPriority() throws Exception {
        list("""
                check waits 'until [ -e target/third ]; do sleep 0.05; done; sleep 0.3; touch target/first' ci=full beside=next limit=60
                check yields '[ "$(nice)" = 19 ]' ci=full beside=next
                check signals 'touch target/third' ci=full
                check alone '[ -e target/first ]' ci=full
                """);

        assertThat(run("--ci").exitCode()).isZero();
    }

    @Test
    void shouldKeepTheBrokersLogsAndPrintTheirWarnings() throws Exception {
        list("""
                check java 'sleep 0.05; d=it/target/failed/A.b; mkdir -p $d; printf "INFO %s\\nWARN %s\\n" calm late > $d/node-1.log; false' ci=full
                check script 'sleep 0.05; d=$(mktemp -d); echo ERROR "$((6 * 7))" > $d/broker1.log; echo "logs are in $d."; false' ci=full
                """);

        Run run = run("--ci");

        assertThat(run.output())
                .containsSubsequence("== java failed", "WARN late", "== script failed", "ERROR 42")
                .containsOnlyOnce("WARN late")
                .doesNotContain("INFO calm");
        assertThat(clone.resolve("target/ci/java/logs/it/target/failed/A.b/node-1.log"))
                .hasContent("INFO calm\nWARN late");
    }

    private void list(String checks) throws Exception {
        clone = temporary.resolve("clone");
        for (String file :
                List.of("scripts/lib.sh", "tools/lib.sh", "tools/failure-report.sh", "tools/run-checks.sh")) {
            Files.createDirectories(clone.resolve(file).getParent());
            Files.copy(Words.ROOT.resolve(file), clone.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.writeString(clone.resolve("tools/list-of-checks.sh"), checks);
        Files.writeString(clone.resolve(".gitignore"), "target/\n");
        commit();
    }

    private void commit() throws Exception {
        Run git = shell(
                clone,
                "git init -q && git add . && git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m test");
        assertThat(git.exitCode()).as(git.output()).isZero();
    }

    private int runsAfter(String options) throws Exception {
        run(options);
        return Files.readAllLines(clone.resolve("target/runs")).size();
    }

    private Run run(String options) throws Exception {
        return shell(clone, "tools/run-checks.sh " + options);
    }

    private Run shell(Path directory, String command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", command)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        // In a Git hook, these variables would point the commands at the project's own repository.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        builder.environment().put("TMPDIR", temporary.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output);
    }
}
