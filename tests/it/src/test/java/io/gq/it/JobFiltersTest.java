package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.OnTerminal;
import io.gq.cli.Tool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listing, cancelling and releasing the jobs that match a filter. */
@Tag("cluster")
@SharedCluster
class JobFiltersTest {

    @TempDir
    Path folder;

    private static void enqueue(JobCli cli, String type, int count, long delayMs) {
        try {
            cli.enqueued(
                    IntStream.range(0, count)
                            .mapToObj(i ->
                                    "{'id':'" + type + "-" + i + "','type':'" + type + "','delay_ms':" + delayMs + "}")
                            .collect(Collectors.joining(",", "[", "]")),
                    "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldChangeOnlyTheMatchingJobs(ClusterFixture cluster) {
        JobCli cli = new JobCli(cluster, folder, "filtered");
        enqueue(cli, "mail", 1_100, 0);
        enqueue(cli, "report", 12, 3_600_000);
        enqueue(cli, "sms", 3, 3_600_000);

        assertThat(cli.ok("list --text SMS-1")).contains("sms-1").doesNotContain("sms-2");
        assertThat(cli.ok("cancel --type mail --dry-run")).contains("would cancel 1100 jobs", "and 1090 more");
        assertThat(cli.ok("cancel mail-1 --dry-run")).contains("would cancel: 1");
        assertThat(cli.counts()).contains("pending:1100", "delayed:15");

        assertThat(cli.ok("cancel --type mail -o json")).contains("\"matched\":1100,\"changed\":1100");
        assertThat(cli.ok("run-now --text REPORT-1")).contains("released: 3 of 3 matching");
        assertThat(cli.ok("cancel --state scheduled --type report")).contains("cancelled: 9 of 9");
        assertThat(cli.ok("cancel --key sms-0")).contains("cancelled: 1 of 1");
        assertThat(cli.ok("run-now --all")).contains("released: 2 of 2");
        assertThat(cli.counts()).contains("pending:5", "delayed:0", "cancelled:1110");
    }

    @Test
    void shouldAskOnATerminalAndKeepTheJobsThatArriveMeanwhile(ClusterFixture cluster) {
        JobCli cli = new JobCli(cluster, folder, "confirmed");
        enqueue(cli, "old", 20, 0);
        String[] cancelAll = {"jobs", "cancel", "--all", "--queue", "confirmed", "--bootstrap", cluster.bootstrap()};

        assertThat(OnTerminal.run(Tool.GQ, "no", () -> {}, cancelAll).err())
                .contains("This will cancel 20 jobs of queue confirmed", "Not confirmed");
        assertThat(OnTerminal.run(Tool.GQ, "yes", () -> enqueue(cli, "new", 7, 0), cancelAll)
                        .err())
                .contains("cancelled: 20 of 20");
        assertThat(cli.counts()).contains("pending:7");
    }

    @Test
    void shouldRejectASelectionThatIsMissingOrAmbiguous(ClusterFixture cluster) {
        JobCli cli = new JobCli(cluster, folder, "unselected");

        assertThat(cli.jobs("cancel").err()).contains("Select the jobs in one way");
        assertThat(cli.jobs("cancel a --type b").exit()).isEqualTo(2);
        assertThat(cli.jobs("cancel --all --type b").exit()).isEqualTo(2);
        assertThat(cli.jobs("cancel --text", "").err()).contains("--text is empty");
        assertThat(cli.jobs("run-now --state pending").err()).contains("(expected: scheduled)");
    }
}
