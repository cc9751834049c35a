package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobWorker;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Job input and the operator's commands, through the command-line tools. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class JobCommandsTest {

    @TempDir
    Path folder;

    private static String numbered(int count, String job) {
        return IntStream.range(0, count)
                .mapToObj(i -> job.replace("#", Integer.toString(i)))
                .collect(Collectors.joining("\n"));
    }

    @Test
    void shouldCarryAPayloadFromAPipeToAWorkerThatStartedFirst(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "piped");
        String payload = "[12345678901234567.89, 25000000.00, 1e400]";
        String pipe = folder.resolve("pipe").toString();
        assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
        CompletableFuture<String> worker = CompletableFuture.supplyAsync(
                () -> cli.ok("run --max 1 --exec cat --task-timeout 30s --queue never"),
                task -> new Thread(task).start());
        Process writer = new ProcessBuilder(
                        "sh",
                        "-c",
                        "cat \"$0\" > \"$1\"",
                        cli.file("{'id':'a\\nb','type':'sum','payload':" + payload + "}"),
                        pipe)
                .start();
        try {
            assertThat(cli.ok("enqueue --partitions 1 --file", pipe)).contains("1 new, 0 known");
        } finally {
            writer.destroy();
        }

        assertThat(cli.ok("wait", "a\nb")).isEqualTo(payload + "\n");
        assertThat(worker.get()).contains("a\\nb  completed", "Queue never does not exist yet");
        assertThat(cli.ok("status", "a\nb")).contains("job a\\nb: completed", "type: sum", "payload: " + payload);
    }

    @Test
    void shouldIdentifyJobsByKeyAndIdAndReplaceOnlyCancelledOnes(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "invoices");
        String five = numbered(5, "{'id':'inv','key':'k#'}");
        assertThat(cli.enqueued(five, "--partitions 2")).contains("5 new, 0 known");
        assertThat(cli.ok("status inv -o json").lines()).hasSize(5);
        assertThat(cli.jobs("cancel inv").err()).contains("5 jobs have the id 'inv'", "--key");
        cli.ok("cancel inv --key k3");
        assertThat(cli.jobs("wait inv --key k3").exit()).isOne();
        assertThat(cli.jobs("wait inv --key k9").exit()).isEqualTo(3);
        assertThat(cli.jobs("wait inv --key k1 --timeout 500ms").exit()).isEqualTo(5);
        assertThat(cli.enqueued(five, "-o json")).contains("\"jobs\":5,\"new\":0,\"known\":5");
        assertThat(cli.enqueued(five, "--replace")).contains("1 new, 4 known");

        cli.enqueued(numbered(2, "{'id':'later#','delay_ms':600000,'payload':'old'}"), "");
        assertThat(cli.counts()).contains("pending:5,", "delayed:2,", "cancelled:0,");
        cli.ok("cancel later0");
        assertThat(cli.counts()).contains("delayed:1,", "cancelled:1,");
        assertThat(cli.enqueued("{'id':'later0','payload':'new'}", "--replace")).contains("1 new");
        cli.ok("run-now later1");

        assertThat(cli.ok("run --until-empty --exec cat")).contains("completed: 7,");
        assertThat(cli.ok("wait later0 later1")).isEqualTo("new\nold\n");
    }

    @Test
    void shouldReportANewQueueAndGeneratedIds(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "anonymous");
        assertThat(cli.enqueued("{'id':'mine'}", ""))
                .isEqualTo(
                        "created: job queue anonymous with 6 partitions\nenqueued: 1 job in anonymous (1 new, 0 known)\n");
        String second = cli.enqueued("{'payload':'first'} {} {'id':'mine'}", "");
        assertThat(second)
                .containsOnlyOnce("not safe to send again")
                .contains("2 new, 1 known")
                .doesNotContain("created");
        assertThat(cli.ok("status", second.replaceAll("(?s).*Generated: (\\w+).*", "$1")))
                .contains("payload: first");

        cli.ok("cancel mine");
        assertThat(cli.enqueued("{'id':'mine','replace':true}", "")).contains("1 new");
    }

    @Test
    void shouldPageThroughTheNewestMatchingJobs(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "recent");
        cli.enqueued(numbered(400, "{'id':'old#','type':'mail','batch':'b'}"), "--partitions 3");
        cli.enqueued(numbered(400, "{'id':'sms#','type':'sms','batch':'b'} {'id':'free#','type':'mail'}"), "");
        // A leader stamps a job when it reads it, after the acknowledgement. This makes every leader catch up.
        cli.ok("batch status b");
        cli.enqueued("{'id':'last','type':'mail','batch':'b'}", "");

        List<String> ids = new ArrayList<>();
        String next = "--newest";
        for (int pages = 0; pages < 3; pages++) {
            Tool.Run page = cli.jobs("list --type mail --batch b --max 150 " + next);
            page.out().lines().skip(1).forEach(line -> ids.add(line.split(" ", 2)[0]));
            next = page.err().replaceAll("(?s).*(--newest --after \\S+).*", "$1");
        }

        assertThat(next).isEmpty();
        assertThat(ids).hasSize(401).doesNotHaveDuplicates().startsWith("last");
        assertThat(cli.jobs("list --after 0-1,1-1").exit()).isEqualTo(2);
    }

    @Test
    void shouldShowTimesStackTracesAndLargeResults(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "details");
        cli.enqueued(
                "{'id':'large','type':'ok','headers':{'traceparent':'00-ab'}} {'id':'huge','type':'java'}"
                        + "{'id':'bad','type':'bad','max_attempts':1,"
                        + "'payload':'Traceback (most recent call last):\\n\\tFile app.py\\nKeyError: to'}",
                "--partitions 1");
        assertThat(cli.ok("run --max 1 --type ok --exec", "seq 100000; printf $TRACEPARENT"))
                .hasSizeLessThan(500);
        cli.ok("run --max 1 --type bad --exec", "cat; exit 1");
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobWorker worker = client.jobs("details")
                        .worker()
                        .handle("java", job -> "x".repeat(65_537))
                        .build()) {
            worker.runUntilEmpty();
        }

        assertThat(cli.ok("wait large")).endsWith("\n100000\n00-ab\n").hasSizeBetween(65_536, 65_537);
        Tool.Run dropped = cli.jobs("wait huge");
        assertThat(dropped.exit()).isZero();
        assertThat(dropped.out()).isEmpty();
        assertThat(dropped.err()).contains("larger than 64 KB");
        assertThat(cli.ok("status huge -o json"))
                .contains("\"result\":null", "\"result_dropped\":true")
                .containsPattern("\"enqueued_ms\":\\d{13},\"started_ms\":\\d{13},\"ended_ms\":\\d{13}");
        assertThat(cli.ok("status bad"))
                .contains(
                        "enqueued: 2", "started: 2", "ended: 2", "duration: ", "\n      File app.py\n  KeyError: to\n");
        assertThat(cli.ok("list"))
                .contains("exit code 1: KeyError: to")
                .doesNotContain("Traceback")
                .hasLineCount(4)
                .hasSizeLessThan(1_000);
    }

    @Test
    void shouldApplyOrRejectEveryOption(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "strict");
        assertThat(cli.enqueue("{'id':1}\n{'id':'big','payload':'" + "x".repeat(2 << 20) + "'}", "")
                        .err())
                .contains("line 2: job 'big'", "max_message_size");
        assertThat(new AdminTool(cluster)
                        .run("create-queue", "strict", "--lease", "1ms")
                        .err())
                .contains("lease");
        assertThat(cli.admin("list-topics")).doesNotContain("strict");

        cli.admin("create-queue strict --partitions 2 --lease 2m");
        assertThat(cli.enqueue("{'id':1}", "").err()).contains("alter-queue strict --jobs");
        assertThat(cli.admin("alter-queue strict --jobs --retry 1ms")).contains("job queue", "lease 2m");
        assertThat(cli.enqueue("{'id':1}", "--rate 1/m").err()).contains("alter-queue strict --rate 1/m");
        assertThat(cli.enqueue("{'id':1}", "--partitions 1").err()).contains("expected: 2");
        assertThat(cli.jobs("run --exec false --config", cli.file("max_retry: 8"))
                        .err())
                .contains("--max-attempts 9");
        assertThat(cli.counts()).contains("pending:0,");

        cli.enqueued("{'id':'own','max_retry':3} {'id':'default'} {'id':'gpu','tags':['gpu']}", "");
        cli.ok("run --max 6 --exec false --config", cli.file("max_retry: 1"));
        assertThat(cli.ok("status own default gpu"))
                .contains("own: dead, attempt 4", "default: dead, attempt 2", "gpu: pending");
    }

    @Test
    void shouldNotRerunFinishedJobsAfterTheQueueWasDeleted(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "again");
        cli.enqueued(numbered(3, "{'id':#}"), "--partitions 1");
        assertThat(cli.ok("run --until-empty --sleep")).contains("completed: 3,");
        cli.admin("delete-queue again");
        await().until(() -> !cli.admin("list-queues").contains("again"));

        assertThat(cli.enqueued("{'id':'fourth'}", "")).contains("already holds records");
        assertThat(cli.ok("run --until-empty --sleep")).contains("fourth  completed", "completed: 1,");
    }

    @Test
    void shouldResolveEachDeadJobOnce(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "failing");
        cli.enqueued(numbered(20, "{'id':'job','key':'k#'}"), "--partitions 2");
        assertThat(cli.ok("run --until-empty --no-retry-exit-code 65 --exec", "seq 300; echo DISKFULL; exit 65"))
                .contains("failed attempts: 20");
        assertThat(cli.ok("status job --key k0")).contains("dead", "exit code 65", "DISKFULL");
        await().untilAsserted(() ->
                assertThat(cli.ok("dead list --cause diskfull").lines()).hasSize(21));
        assertThat(cli.ok("dead show 0-0")).contains("DISKFULL");
        assertThat(cli.ok("dead discard --key k0")).contains("discarded: 1");
        assertThat(cli.ok("retry job --key k1")).contains("retried: 1");
        assertThat(cli.jobs("retry job --key k1").exit()).isEqualTo(3);
        assertThat(cli.counts()).contains("pending:1,", "dead_letters:18,", "cancelled:1,");

        CompletableFuture<String> concurrent = CompletableFuture.supplyAsync(() -> cli.ok("dead redrive --rate 20"));
        cli.ok("dead redrive --rate 20");
        concurrent.get();

        assertThat(cli.ok("run --until-empty --sleep")).contains("completed: 19,");
        assertThat(cli.counts()).contains("completed:19,dead:0,dead_letters:0,");
        assertThat(cli.ok("list --state dead -o json")).isEqualTo("[]\n");
        assertThat(cli.admin("delete-topic failing-dead")).contains("dead-letter topic of queue failing");
    }

    @Test
    void shouldPauseListPurgeAndResume(ClusterFixture cluster) throws Exception {
        JobCli cli = new JobCli(cluster, folder, "backlog");
        cli.enqueued(numbered(2_500, "{'id':#}") + "{'id':'later','delay_ms':600000}", "--partitions 2");
        cli.admin("pause-queue backlog");
        CompletableFuture<String> worker = CompletableFuture.supplyAsync(
                () -> cli.ok("run --sleep --max 1 --name night --tag gpu"), task -> new Thread(task).start());
        await().untilAsserted(() -> assertThat(cli.ok("workers")).containsPattern("night +0 +waiting +gpu"));

        Tool.Run page = cli.jobs("list --state pending --max 1100");
        String position = page.err().replaceAll("(?s).*--after ([0-9-]+).*", "$1");
        String listed = page.out() + cli.ok("list --state pending --all --after " + position);
        assertThat(listed.lines()
                        .filter(line -> line.contains("pending"))
                        .map(line -> line.strip().split(" ", 2)[0]))
                .hasSize(2_500)
                .doesNotHaveDuplicates();

        assertThat(cli.admin("purge-queue backlog")).contains("purged: 2501");
        assertThat(cli.counts()).contains("pending:0,", "delayed:0,cancelled:2501,paused:true");
        cli.enqueued("{'id':'fresh'}", "");
        cli.admin("resume-queue backlog");
        assertThat(worker.get()).contains("fresh  completed");
    }
}
