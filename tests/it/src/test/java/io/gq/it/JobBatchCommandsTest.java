package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.Tool;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Batches of jobs, through the command line. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class JobBatchCommandsTest {

    private static final String COUNTS = "echo $GQ_BATCH_NAME $GQ_BATCH_COMPLETED $GQ_BATCH_DEAD $GQ_BATCH_CANCELLED";

    @TempDir
    Path folder;

    @Test
    void shouldRunTheCompletionJobWithTheCounts(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "imports");
        cli.enqueued(
                "{'id':'a'} {'id':'b'} {'id':'bad'} {'id':'late','delay_ms':600000}", "--partitions 2 --batch rows");
        assertThat(cli.enqueue("{'id':'c','batch':'other'}", "--batch rows").err())
                .contains("line 1: batch: 'other'");
        assertThat(cli.ok("batch status rows")).contains("not sealed").containsPattern("4 +0 +0 +0");
        assertThat(cli.ok("batch seal rows --type report --payload hello")).contains("with 4 jobs (4 open)");
        assertThat(cli.ok("batch seal rows --type other")).contains("already sealed", "a job of type 'report'");
        assertThat(cli.ok("batch status rows")
                        + cli.ok("list")
                        + new AdminTool(cluster)
                                .gq("schedule", "list", "imports")
                                .out())
                .contains("waits for batch rows", "after batch rows", "type: report")
                .doesNotContain("9999-");
        assertThat(cli.jobs("batch wait rows --timeout 2s").exit()).isEqualTo(5);
        CompletableFuture<Tool.Run> waiting =
                CompletableFuture.supplyAsync(() -> cli.jobs("batch wait rows"), task -> new Thread(task).start());

        cli.ok(
                "run --max 3 --no-retry-exit-code 1 --exec",
                "echo \"$GQ_JOB_BATCH/$GQ_BATCH_NAME\"; test $GQ_JOB_ID != bad");
        assertThat(cli.ok("wait a")).isEqualTo("rows/\n");
        assertThat(cli.ok("batch cancel rows")).isEqualTo("cancelled: 1\n");
        cli.ok("run --max 1 --type report --exec", "cat; echo; echo $GQ_JOB_FORMAT; " + COUNTS);

        assertThat(cli.ok("wait rows@completion")).isEqualTo("hello\ntext\nrows 2 1 1\n");
        assertThat(waiting.get().exit()).isOne();
        assertThat(waiting.get().out()).containsPattern("0 +2 +1 +1").contains("rows@completion: completed");
    }

    @Test
    void shouldCancelOnlyTheOpenJobsOfTheBatch(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "doomed");
        cli.enqueued(
                "{} ".repeat(1_200) + "{'id':'long','key':'" + "k".repeat(3_000) + "'} {'id':'same','key':'in'}",
                "--partitions 2 --batch big");
        cli.enqueued("{'id':'same'} {'id':'other','batch':'small'}", "");

        assertThat(cli.ok("batch cancel big")).isEqualTo("cancelled: 1202\n");
        assertThat(cli.ok("batch cancel big")).isEqualTo("cancelled: 0\n");
        assertThat(cli.ok("run --until-empty --exec true")).contains("completed: 2,");
        assertThat(cli.ok("batch wait small -o json")).contains("\"sealed\":false,\"open\":0,\"completed\":1");
    }

    @Test
    void shouldReadACompletionJobFromAFileAndExplainMistakes(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "nested");
        assertThat(cli.jobs("batch seal inner").exit()).isEqualTo(3);
        cli.enqueued("{'id':'a','batch':'inner'}", "--partitions 1");
        for (String command : new String[] {"status", "wait", "cancel"}) {
            assertThat(cli.jobs("batch " + command + " typo").exit()).isEqualTo(3);
        }
        for (String job :
                new String[] {"{'id':'x'}", "{'key':'x'}", "{'replace':true}", "{'batch':'inner'}", "{} {}"}) {
            assertThat(cli.jobs("batch seal inner --file", cli.file(job)).exit())
                    .as(job)
                    .isEqualTo(2);
        }
        assertThat(cli.jobs("batch seal inner --type t --file", cli.file("{}")).exit())
                .isEqualTo(2);

        cli.ok("batch seal inner --file", cli.file("{'batch':'outer','max_attempts':1}"));
        cli.ok("batch seal outer");
        assertThat(cli.ok("batch seal empty")).contains("has no jobs");
        cli.ok("run --max 4 --exec", COUNTS);

        assertThat(cli.ok("wait outer@completion empty@completion")).isEqualTo("outer 1 0 0\nempty 0 0 0\n");
        assertThat(cli.ok("batch wait outer")).contains("batch outer: sealed");
    }
}
