package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.GroupId;
import io.gq.raft.internals.RatisInternals;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When Ratis closes a whole server by itself, and who hears of it. */
@Tag("slow")
final class ServerCloseTest {

    @TempDir
    Path directory;

    @Test
    void shouldGoOnWhenTheProcessStoodStillForDays() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            GroupId group = cluster.create();
            cluster.write(group, "a");
            RaftServer server = cluster.host(1).raft.server();
            Object pauses = RatisInternals.value(server, "pauseMonitor");

            Method handle = pauses.getClass().getDeclaredMethod("handle", TimeDuration.class);
            handle.setAccessible(true);
            handle.invoke(pauses, TimeDuration.valueOf(30, TimeUnit.DAYS));

            assertThat(server.getLifeCycleState().isRunning()).isTrue();
            cluster.write(group, "b");
            cluster.write(cluster.create(), "c");
            assertThat(cluster.host(1).raft.closedByItself()).isFalse();
        }
    }

    @Test
    void shouldCloseManyGroupsOnFewThreads() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            for (int i = 0; i < 4 * RaftConfig.CLOSING_THREADS; i++) {
                cluster.create();
            }
            Object pool =
                    ((Supplier<?>) RatisInternals.value(cluster.host(1).raft.server(), "executor")).get();

            cluster.host(1).stop();

            assertThat(((ThreadPoolExecutor) pool).getLargestPoolSize()).isBetween(1, RaftConfig.CLOSING_THREADS);
        }
    }

    @Test
    void shouldSaySoWhenRatisClosedTheServer() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            RaftHost raft = cluster.host(1).raft;
            raft.server().close();
            assertThat(raft.closedByItself()).isTrue();

            raft.close();
            assertThat(raft.closedByItself()).isFalse();
        }
    }
}
