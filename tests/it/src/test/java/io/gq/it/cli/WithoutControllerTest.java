package io.gq.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.Tool;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator must be able to free a disk while the controller has no quorum. */
@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class WithoutControllerTest {

    @Test
    void shouldPlanToDeleteTheRecordsOfAPartitionThatHasALeader(ClusterFixture cluster) {
        Topics topics = new Topics(cluster);
        topics.create("single", 1, 1);
        topics.append("single", 0, Topics.bytes("old"));
        FixtureBroker leader = topics.leader("single", 0);
        cluster.brokers().stream().filter(broker -> broker != leader).forEach(FixtureBroker::kill);

        Tool.Run plan = new AdminTool(cluster).run("delete-records", "single", "--all", "--dry-run");

        assertThat(plan.exit()).as(plan.err()).isZero();
        assertThat(plan.out()).contains("would delete 1 offset", "could not be read");
    }
}
