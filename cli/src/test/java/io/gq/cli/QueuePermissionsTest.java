package io.gq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.fake.FakeCluster;
import org.junit.jupiter.api.Test;

class QueuePermissionsTest {

    @Test
    void shouldCountJobsForAUserWhoMayDescribeOnlyTheQueue() {
        try (FakeCluster cluster = FakeCluster.start(1)) {
            CliHarness cli = new CliHarness(cluster);
            cluster.createTopic("jobs", 1);
            assertThat(cli.admin("create-queue", "jobs", "--topic", "jobs"))
                    .as(cli::errText)
                    .isZero();
            cluster.broker(1).deny("gq.v1.Admin/DescribeCluster");
            cluster.broker(1).deny("gq.v1.Schedules/List");

            assertThat(cli.gq("jobs", "status")).as(cli::errText).isZero();
            assertThat(cli.outText()).contains("PENDING");
            assertThat(cli.admin("describe-queue", "jobs")).as(cli::errText).isZero();
            assertThat(cli.outText()).contains("READY");
        }
    }
}
