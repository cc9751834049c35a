package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.Tool;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The controls of named schedules, through the command line. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class ScheduleCommandsTest {

    @TempDir
    Path folder;

    private static Tool.Run schedule(ClusterFixture cluster, String command) {
        return new AdminTool(cluster).gq(("schedule " + command).split(" "));
    }

    private static String ok(ClusterFixture cluster, String command) {
        Tool.Run run = schedule(cluster, command);
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out() + run.err();
    }

    @Test
    void shouldPauseFireSkipAndResume(ClusterFixture cluster) {
        JobCli cli = new JobCli(cluster, folder, "syncs");
        cli.admin("create-queue syncs --jobs --partitions 2");
        String create = "create syncs --name sync --job-type sync --every 30d --skip-if-open";
        ok(cluster, create);
        ok(cluster, "pause syncs --name sync");
        assertThat(List.of(ok(cluster, create), ok(cluster, "list syncs"), ok(cluster, "show syncs --name sync")))
                .allSatisfy(text -> assertThat(text).contains("paused").doesNotContain("9999-"));

        String job = ok(cluster, "fire syncs --name sync")
                .replace("fired: syncs sync, job ", "")
                .strip();
        assertThat(cli.ok("status", job)).contains(": pending");
        assertThat(ok(cluster, "fire syncs --name sync")).contains("skipped: ", job + " is still open");
        cli.ok("run --max 1 --exec true");
        assertThat(ok(cluster, "show syncs --name sync")).contains("last run: ", "last job: " + job, "last skip: ");
        assertThat(ok(cluster, "fire syncs --name sync -o json"))
                .contains("\"paused\":true", "\"skipped\":false")
                .doesNotContain(job);

        assertThat(ok(cluster, "resume syncs --name sync")).contains("next at ").doesNotContain("9999-");
        assertThat(ok(cluster, "list syncs -o json")).contains("\"paused\":false,\"skip_if_open\":true");
    }

    @Test
    void shouldPageThroughOnlyTheNamedSchedulesAndRejectMistakes(ClusterFixture cluster) {
        new JobCli(cluster, folder, "named").admin("create-topic named --partitions 2");
        ok(cluster, "create named unnamed --every 30d");
        for (String name : List.of("é", "b", "aaa", "Z", "ab")) {
            ok(cluster, "create named value --every 30d --name " + name);
        }
        List<String> names = new ArrayList<>();
        String options = "";
        for (int page = 0; page < 3; page++) {
            String text = ok(cluster, "list named --named --max 2" + options);
            text.lines().filter(line -> line.contains("every")).forEach(line -> names.add(line.split(" +", -1)[4]));
            assertThat(text.contains("--after")).isEqualTo(page < 2);
            options = text.replaceAll("(?s).*( --after \\w+).*", "$1");
        }
        assertThat(names).containsExactly("Z", "aaa", "ab", "b", "é");

        for (String action : List.of("show", "pause", "resume", "fire")) {
            assertThat(schedule(cluster, action + " named --name missing").exit())
                    .isEqualTo(3);
            assertThat(schedule(cluster, action + " named b").err()).contains("takes a topic and --name");
        }
        assertThat(schedule(cluster, "create named --name b --every 1h --skip-if-open")
                        .err())
                .contains("--skip-if-open requires");
        assertThat(schedule(cluster, "pause named --name b --named").err()).contains("--named does not apply");
    }
}
