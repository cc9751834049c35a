package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.replication.Outcome;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leadership that ends while an entry is being applied. */
final class ProposalAnswerTest {
    @TempDir
    Path directory;

    private final CompletableFuture<Void> applying = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @Test
    void shouldReportAnUnknownOutcomeWhenTheLeaderStepsDown() throws Exception {
        RaftConfig oneAtATime = TestCluster.quickConfig().withPending(1, 4 << 20);
        try (TestCluster cluster = new TestCluster(directory, oneAtATime, 3)) {
            GroupId group = cluster.create();
            cluster.write(group, "a");
            TestCluster.Host leader = cluster.awaitLeader(group);
            CompletableFuture<Outcome> outcome = proposeAndBlock(cluster, leader, group);

            CompletableFuture<?> unused = leader.group(group).stepDown(TestCluster.LONG);

            assertUnknown(cluster, outcome);
            cluster.lead(group, leader.id);
            assertThat(leader.propose(group, "c").accepted())
                    .as("the abandoned proposal no longer counts as pending")
                    .isTrue();
            cluster.awaitWords(group, List.of("a", "b", "c"));
        }
    }

    @Test
    void shouldReportAnUnknownOutcomeWhenTheGroupIsClosed() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            cluster.write(group, "a");
            TestCluster.Host leader = cluster.awaitLeader(group);
            CompletableFuture<Outcome> outcome = proposeAndBlock(cluster, leader, group);

            CompletableFuture<Void> closed = CompletableFuture.runAsync(() -> leader.raft.close(group));

            assertUnknown(cluster, outcome);
            await().until(closed::isDone);
        }
    }

    private CompletableFuture<Outcome> proposeAndBlock(TestCluster cluster, TestCluster.Host leader, GroupId group) {
        leader.machine(group).beforeApply = () -> {
            applying.complete(null);
            released.join();
        };
        CompletableFuture<Outcome> outcome = leader.group(group).propose(ToyMachine.bytes("b"), null);
        cluster.get(applying);
        return outcome;
    }

    private void assertUnknown(TestCluster cluster, CompletableFuture<Outcome> outcome) {
        try {
            assertThatThrownBy(() -> cluster.get(outcome))
                    .isInstanceOfSatisfying(
                            BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN));
        } finally {
            released.complete(null);
        }
    }
}
