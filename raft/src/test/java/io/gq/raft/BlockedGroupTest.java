package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.GroupId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** While one group waits for its disk, the others on the same event loops continue. */
@Tag("slow")
final class BlockedGroupTest {

    @TempDir
    Path directory;

    private final CompletableFuture<String> blockedThread = new CompletableFuture<>();
    private final Semaphore disk = new Semaphore(0);

    /** The toy machine announces that {@code read} needs the disk, and does not announce it for {@code surprise}. */
    @ParameterizedTest
    @CsvSource({"1, read", "4, read", "1, surprise", "4, surprise"})
    void shouldContinueWhileAnEntryWaitsForARead(int loops, String word) throws IOException {
        try (TestCluster cluster = cluster(loops)) {
            GroupId slow = cluster.create();
            TestCluster.Host leader = cluster.awaitLeader(slow);
            leader.machine(slow).beforeApply = this::block;

            CompletableFuture<?> applied = leader.group(slow).propose(ToyMachine.bytes(word), null);

            assertOthersContinue(cluster, applied);
            if (word.equals("read")) {
                assertThat(cluster.get(blockedThread)).isEqualTo("gq-raft-groups");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void shouldContinueWhileACheckpointWaits(int loops) throws IOException {
        try (TestCluster cluster = cluster(loops)) {
            GroupId slow = cluster.create();
            TestCluster.Host leader = cluster.awaitLeader(slow);
            cluster.write(slow, "first");
            leader.machine(slow).beforeCheckpoint = this::block;

            assertOthersContinue(cluster, leader.group(slow).checkpoint(TestCluster.LONG));
            assertThat(cluster.get(blockedThread)).isEqualTo("gq-raft-groups");
        }
    }

    private TestCluster cluster(int loops) throws IOException {
        return new TestCluster(
                directory,
                TestCluster.quickConfig(),
                3,
                (host, group, files) -> new ToyMachine(files),
                id -> Optional.empty(),
                loops);
    }

    private void block() {
        if (blockedThread.complete(Thread.currentThread().getName())) {
            disk.acquireUninterruptibly();
        }
    }

    private void assertOthersContinue(TestCluster cluster, CompletableFuture<?> blocked) {
        try {
            String unused = cluster.get(blockedThread);
            List<String> words = TestCluster.words("+w", 3);
            for (GroupId other : Stream.generate(cluster::create).limit(4).toList()) {
                words.forEach(word -> cluster.write(other, word));
                cluster.awaitWords(other, words);
            }
            assertThat(blocked).isNotDone();
        } finally {
            disk.release();
        }
        Object unused = cluster.get(blocked);
    }
}
