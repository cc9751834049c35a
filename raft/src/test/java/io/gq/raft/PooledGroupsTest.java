package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.impl.KeptConfigurations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a group costs. */
class PooledGroupsTest {

    @Test
    void shouldHaveNoThreadOfItsOwn(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            GroupId group = cluster.create();
            cluster.write(group, "a");
            await().until(() -> threads(group).isEmpty());
        }
    }

    @Test
    void shouldKeepNoThreadGroupForAGroup(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            ThreadGroup first = threadGroup(cluster, cluster.create());

            assertThat(threadGroup(cluster, cluster.create())).isSameAs(first);
            await().until(() -> {
                System.gc(); // newer JDKs drop them only then
                return first.activeGroupCount() == 0;
            });
        }
    }

    private static ThreadGroup threadGroup(TestCluster cluster, GroupId group) throws Exception {
        return cluster.host(1).raft.hosted(group).orElseThrow().division().getThreadGroup();
    }

    private static List<String> threads(GroupId group) {
        String part = group.value().toString().substring(24).toUpperCase(Locale.ROOT);
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.contains(part))
                .toList();
    }

    /** Each new leader names them again, by an entry of its term. */
    @Test
    void shouldWriteItsMembersOnlyWhereTheyChange(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            cluster.write(group, "a");
            FileTime[] written = new FileTime[1];
            TestCluster.Host first = cluster.awaitLeader(group);
            Path members =
                    first.raft.hosted(group).orElseThrow().currentDirectory().resolve("raft-meta.conf");
            await().until(() -> Files.exists(members));
            written[0] = Files.getLastModifiedTime(members);

            TestCluster.Host second = cluster.hosts.values().stream()
                    .filter(host -> host != first)
                    .findFirst()
                    .orElseThrow();
            cluster.get(first.group(group).transferLeadership(second.self.node(), TestCluster.LONG));
            cluster.write(group, "b");
            await().until(() -> first.machine(group).words().contains("b"));
            assertThat(Files.getLastModifiedTime(members)).isEqualTo(written[0]);
        }
    }

    @Test
    void shouldNotKeepAConfigurationForEachPastTerm(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            for (int term = 0; term < 4; term++) {
                cluster.write(group, "a");
                TestCluster.Host leader = cluster.awaitLeader(group);
                NodeId next =
                        cluster.host(leader == cluster.host(1) ? 2 : 1).self.node();
                cluster.get(leader.group(group).transferLeadership(next, TestCluster.LONG));
            }
            cluster.write(group, "b");

            for (TestCluster.Host host : cluster.hosts.values()) {
                await().until(() -> KeptConfigurations.of(
                                host.raft.hosted(group).orElseThrow().division())
                        == 1);
            }
        }
    }

    /** The answer to one comes in on an event loop, where the next one must not wait for its own. */
    @Test
    void shouldHandOverOneGroupAfterTheOther(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            List<GroupId> groups = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                groups.add(cluster.create());
            }
            TestCluster.Host from = cluster.host(1);
            NodeId to = cluster.host(2).self.node();
            for (GroupId group : groups) {
                cluster.write(group, "a");
                TestCluster.Host leader = cluster.awaitLeader(group);
                if (leader != from) {
                    cluster.get(leader.group(group).transferLeadership(from.self.node(), TestCluster.LONG));
                }
                cluster.write(group, "b");
            }
            CompletableFuture<Void> handedOver = CompletableFuture.completedFuture(null);
            for (GroupId group : groups) {
                handedOver = handedOver.thenCompose(done -> from.group(group).transferLeadership(to, TestCluster.LONG));
            }
            cluster.get(handedOver);
            assertThat(groups)
                    .allSatisfy(group -> assertThat(cluster.awaitLeader(group)).isSameAs(cluster.host(2)));
        }
    }
}
