package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogPosition;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LearnerTest {

    @TempDir
    Path directory;

    @Test
    void shouldOutliveItsLeaderAndBecomeAVoterWhileAnotherLearnerIsDown() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = TestCluster.newGroup();
            TestCluster.Host founder = cluster.host(1);
            TestCluster.Host second = cluster.host(2);
            founder.open(group, List.of(founder.self));
            cluster.write(group, "a");
            RatisGroup learner = second.open(group, List.of());
            cluster.get(founder.group(group).admitLearner(second.self, TestCluster.LONG));
            cluster.write(group, "b");
            second.awaitWords(group, List.of("a", "b"));

            founder.raft.close(group);
            await().atMost(TestCluster.LONG)
                    .until(() -> learner.leadership().leader().isEmpty());
            assertThat(learner.startElection()).isFalse();
            assertThat(learner.leadership().role()).isEqualTo(Leadership.Role.LEARNER);

            RatisGroup leader = founder.open(group, List.of());
            cluster.awaitLeader(group);
            cluster.host(3).open(group, List.of());
            cluster.get(leader.admitLearner(cluster.host(3).self, TestCluster.LONG));
            cluster.host(3).raft.close(group);
            assertThatThrownBy(() -> cluster.get(leader.admit(second.self, TestCluster.LONG)))
                    .hasMessageContaining("must be removed");
            cluster.get(leader.dismiss(second.self.node(), TestCluster.LONG));
            cluster.get(leader.admit(second.self, TestCluster.LONG));

            assertThat(leader.hasCommittedMembers()).isTrue();
            assertThat(cluster.lead(group, 2).propose(group, "c").accepted()).isTrue();
            cluster.awaitWords(group, List.of("a", "b", "c"));
        }
    }

    /** A leader that dies right after the promotion has reached the others leaves a group that needs this vote. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldVoteForACandidateWhoseLogMayHoldItsPromotion(int node) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = TestCluster.newGroup();
            TestCluster.Host founder = cluster.host(1);
            TestCluster.Host second = cluster.host(2);
            founder.open(group, List.of(founder.self));
            cluster.write(group, "a");
            second.open(group, List.of());
            cluster.get(founder.group(group).admitLearner(second.self, TestCluster.LONG));
            cluster.write(group, "b");
            second.awaitWords(group, List.of("a", "b"));
            founder.stop();
            second.raft.close(group); // Ratis would start it as a listener, which never votes
            RatisGroup learner = second.open(group, List.of());
            LogPosition last = learner.lastEntry();
            RequestVoteRequestProto request = new FakeLeader(
                            group, cluster.host(node).self, second.self, last.term() + 1)
                    .requestVote(TermIndex.valueOf(last.term(), last.index() + 1), false);

            RequestVoteReplyProto reply = GatedServer.of(
                            second.raft.server(), second.raft::hosted, new LeaderContacts(System::nanoTime))
                    .requestVote(request);

            assertThat(reply.getServerReply().getSuccess()).isTrue();
            assertThat(learner.votedFor()).contains(new NodeId(node));
            assertThat(learner.leadership().role()).isEqualTo(Leadership.Role.LEARNER);
        }
    }
}
