package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Steps, signals and debouncing, through the command-line tools. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class WorkflowCommandsTest {

    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    Path folder;

    private static JsonNode status(JobCli cli, String id) throws IOException {
        return new ObjectMapper().readTree(cli.ok("status -o json", id));
    }

    private static void awaitWait(JobCli cli, String id) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> status(cli, id).get("waiting_for").isObject());
    }

    private static void assertFails(Tool.Run run, int exit, String... messages) {
        assertThat(run.exit()).as(run.err()).isEqualTo(exit);
        assertThat(run.err()).contains(messages);
    }

    @Test
    void shouldShowTheStepsOfAJobAndResumeItWithASignal(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "refunds");
        String receipt = "\u001b[2J\n" + "x".repeat(500);
        cli.enqueued("{'id':'r','key':'ada','type':'refund'}", "--partitions 3");
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobWorker worker = client.jobs(cli.queue())
                        .worker()
                        .handle("refund", job -> {
                            job.step("receipt", () -> receipt);
                            job.waitFor("objection", Duration.ZERO);
                            return job.waitFor("approval", DAY).orElseThrow();
                        })
                        .build()) {
            new Thread(worker::run).start();
            awaitWait(cli, "r");
            JsonNode job = status(cli, "r");
            String wait = "waits for signal 'approval' until "
                    + Instant.ofEpochMilli(job.at("/waiting_for/until_ms").asLong())
                            .truncatedTo(ChronoUnit.SECONDS);

            assertThat(job.get("steps").findValuesAsText("state")).containsExactly("completed", "timed_out", "waiting");
            assertThat(job.at("/steps/0/value").asText()).isEqualTo(receipt);
            assertThat(cli.ok("status r"))
                    .contains(wait + "\n")
                    .containsPattern("step +receipt +completed +\\S+Z +\\S+s +\\\\u001b\\[2J\\\\nx{55}\\.\\.\\.\n")
                    .containsPattern("signal +approval +waiting +\\S+Z\n")
                    .doesNotContain("\u001b");
            assertThat(cli.ok("list")).contains(wait);
            assertThat(cli.ok("list -o json")).contains("\"waiting_for\":{\"kind\":\"signal\",\"name\":\"approval\"");

            assertThat(cli.ok("signal r approval --value no --dry-run")).contains("would send signal 'approval'");
            assertFails(cli.jobs("signal r objection"), 1, "CONFLICT");
            cli.ok("signal r approval --file", cli.file("{'by': 'grace'}\n"));

            assertThat(cli.ok("wait r")).isEqualTo("{\"by\": \"grace\"}\n");
        }
    }

    @Test
    void shouldAcceptARepeatedSignalAndRejectOthers(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "early");
        cli.enqueued("{'id':'a'} {'id':'late','delay_ms':600000} {'id':'two','key':'k1'} {'id':'two','key':'k2'}", "");

        assertThat(cli.ok("signal a go")).isEqualTo("sent: signal 'go' to job a with the JSON value true\n");
        assertThat(cli.ok("signal a go --value true -o json")).contains("\"value\":\"true\",\"value_format\":null");
        assertFails(cli.jobs("signal a go --value true --format text"), 1, "another value");
        assertFails(cli.jobs("signal late go"), 1, "CONFLICT");
        assertFails(cli.jobs("signal none go"), 3, "Job 'none' was not found in queue early");
        assertFails(cli.jobs("signal none go --dry-run"), 3, "none");
        assertFails(cli.jobs("signal a", "line\nbreak"), 2, "printable");
        assertFails(cli.jobs("signal a large --value", "x".repeat(65_537)), 1, "65536");
        assertThat(cli.jobs("signal two go").err()).contains("2 jobs have the id 'two'", "--key");
        cli.ok("signal two go --key k2");
        assertThat(cli.ok("status two --key k2")).contains("steps:");
        assertThat(cli.ok("status two --key k1")).doesNotContain("steps:");
    }

    @Test
    void shouldEndASleepButNoWaitForASignalOrChildren(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "hurried");
        cli.enqueued(
                "{'id':'sleep','type':'sleep'} {'id':'signal','type':'signal'} {'id':'parent','type':'parent'}", "");
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobWorker worker = client.jobs(cli.queue())
                        .worker()
                        .handle("sleep", job -> {
                            job.sleep("pause", DAY);
                            return "rested";
                        })
                        .handle("signal", job -> job.waitFor("go", DAY).orElseThrow())
                        .handle("parent", job -> {
                            job.children(
                                    "parts", List.of(NewJob.ofText("part", "").type("part")));
                            return "joined";
                        })
                        .build()) {
            new Thread(worker::run).start();
            List.of("sleep", "signal", "parent").forEach(id -> awaitWait(cli, id));
            String batch = status(cli, "parent").at("/waiting_for/batch").asText();

            for (String command : List.of("run-now", "run-now --dry-run")) {
                assertFails(
                        cli.jobs(command, "signal", "parent", "none"),
                        3,
                        "Job 'signal' cannot run now, because it waits for signal 'go'",
                        "it waits for children 'parts' in batch " + batch,
                        "0; not scheduled: none\n");
            }
            assertThat(cli.ok("run-now --all")).contains("released: 1 of 1 matching");
            assertThat(cli.ok("wait sleep")).isEqualTo("rested\n");

            assertThat(cli.ok("batch status", batch)).contains("the children of a job");
            cli.ok("batch cancel", batch);
            assertThat(cli.ok("wait parent")).isEqualTo("joined\n");
            assertThat(cli.ok("status parent")).contains("batch " + batch + ": 0 completed, 0 dead, 1 cancelled");
            cli.ok("cancel signal");
            assertThat(cli.ok("status signal")).containsPattern("signal +go +interrupted");
        }
    }

    @Test
    void shouldKeepTheStepsOfARetriedJob(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "retried");
        AtomicInteger runs = new AtomicInteger();
        cli.enqueued("{'id':'a','type':'charge','max_attempts':1}", "");
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobWorker worker = client.jobs(cli.queue())
                        .worker()
                        .handle("charge", job -> {
                            int run = runs.incrementAndGet();
                            String charged = job.step("charge", () -> "in run " + run);
                            if (run == 1) {
                                throw new IOException("unreachable");
                            }
                            return charged;
                        })
                        .build()) {
            new Thread(worker::run).start();
            assertFails(cli.jobs("wait a"), 1, "dead");
            await().atMost(Duration.ofMinutes(1)).until(() -> status(cli, "a").hasNonNull("dead_letter"));
            cli.ok("retry a");

            assertThat(cli.ok("wait a")).isEqualTo("in run 1\n");
        }
    }

    @Test
    void shouldDebounceJobsAndWaitForTheLastOfTheSeries(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "debounced");
        for (String id : List.of("a", "b", "c")) {
            cli.enqueued(
                    "{'id':'#','payload':'#','key':'k','debounce_ms':600000,'debounce_max_ms':900000}".replace("#", id),
                    "");
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> status(cli, "b").hasNonNull("superseded_by"));

        assertThat(cli.ok("status a")).contains("job a: cancelled, superseded by c");
        assertThat(cli.ok("status c")).contains("job c: scheduled", "debounce_ms: 600000", "debounce_max_ms: 900000");
        assertThat(cli.ok("list --state scheduled")).containsPattern("c +scheduled .* due \\S+Z");
        assertFails(cli.jobs("wait a --timeout 200ms"), 5, "superseded");
        cli.ok("run-now c");
        cli.ok("run --max 1 --exec cat");

        Tool.Run waited = cli.jobs("wait a");
        assertThat(waited.exit()).isZero();
        assertThat(waited.out()).isEqualTo("c\n");
        assertThat(waited.err()).contains("Job 'a' was superseded; job 'c' took its place.");
    }
}
