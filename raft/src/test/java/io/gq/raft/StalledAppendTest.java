package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If a later term could begin between an append's checks and its change of the log, that term could commit what the append then replaces. */
final class StalledAppendTest {

    @Test
    void shouldReachTheLogBeforeALaterTermBegins(@TempDir Path directory) throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            replica.append(replica.leader(LoneReplica.THIRD, 1).append(null, 0, "a", "b"));
            var replacement = replica.leader(LoneReplica.SECOND, 2).append(TermIndex.valueOf(1, 0), 1, "c");
            var request = replica.leader(LoneReplica.THIRD, 3).requestVote(TermIndex.valueOf(1, 1), false);
            Object division = replica.find(replica.group).orElseThrow().division();

            Future<RequestVoteReplyProto> vote;
            synchronized (replica.log()) {
                var unused = runUntilDoneOrBlocked(replica.log(), () -> replica.append(replacement));
                vote = runUntilDoneOrBlocked(division, () -> replica.gated().requestVote(request));
            }

            assertThat(TermIndex.valueOf(replica.cluster.get(vote).getLastEntry()))
                    .isEqualTo(TermIndex.valueOf(2, 1));
        }
    }

    private static <T> Future<T> runUntilDoneOrBlocked(Object monitor, Callable<T> call) {
        FutureTask<T> task = new FutureTask<>(call);
        Thread thread = new Thread(task);
        thread.start();
        await().atMost(TestCluster.LONG).until(() -> task.isDone() || waitsFor(monitor, thread));
        return task;
    }

    @SuppressWarnings("deprecation") // JDK 17 has no threadId()
    private static boolean waitsFor(Object monitor, Thread thread) {
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId());
        return info != null
                && info.getLockInfo() != null
                && info.getLockInfo().getIdentityHashCode() == System.identityHashCode(monitor);
    }
}
