package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class CheckpointRequestTest {
    private static final Duration NEVER = Duration.ofMinutes(5);
    private static final GroupId ALONE = new GroupId(new UUID(7, 7));

    private final CompletableFuture<Boolean> held = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private LoneReplica replica;
    private FakeLeader leader;
    private GroupReplica group;

    @BeforeEach
    void applyTwoEntries(@TempDir Path directory) throws IOException {
        replica = new LoneReplica(directory);
        leader = replica.leader(LoneReplica.SECOND, 1);
        group = replica.host.raft.group(replica.group).orElseThrow();
        replica.append(leader.append(null, 0, "a", "b"));
        replica.append(leader.heartbeat(TermIndex.valueOf(1, 1), 1));
        replica.host.awaitWords(replica.group, List.of("a", "b"));
    }

    @AfterEach
    void close() {
        released.complete(true);
        replica.close();
    }

    @Test
    void shouldRejectACheckpointWhileASnapshotIsCopied() throws IOException {
        replica.host.fetcher = (id, from, kept) -> {
            hold();
            throw new IOException("cut");
        };
        replica.gated().installSnapshot(leader.notice(TermIndex.valueOf(1, 10)));
        await().until(held::isDone);

        assertFails(group.checkpoint(NEVER), ErrorCode.NOT_READY, "a snapshot is being copied");
    }

    @Test
    void shouldRejectACheckpointWhileASnapshotWaitsToBeLoaded() throws IOException {
        replica.host.fetcher = (id, from, kept) -> SnapshotFindingsTest.snapshot(9, "a", "b", "c");
        replica.gated().installSnapshot(leader.notice(TermIndex.valueOf(1, 10)));
        await().until(replica.find(replica.group).orElseThrow().machine().copy()::waitsToBeLoaded);

        assertFails(group.checkpoint(NEVER), ErrorCode.NOT_READY, "waits to be loaded");
    }

    @Test
    void shouldReportASlowCheckpointAsATimeout() {
        replica.machine().beforeCheckpoint = this::hold;

        assertFails(group.checkpoint(Duration.ofMillis(50)), ErrorCode.TIMEOUT, "timed out after 50 ms");
    }

    @Test
    void shouldServeARequestThatArrivesWhileTheEventLoopApplies() {
        CompletableFuture<CompletableFuture<Long>> request = new CompletableFuture<>();
        RatisGroup alone = replica.host.open(ALONE, List.of(replica.host.self));
        alone.startElection();
        await().until(() -> alone.leadership().ready());
        replica.host.machine(ALONE).beforeApply = () -> request.complete(alone.checkpoint(NEVER));
        replica.host.propose(ALONE, "c");

        assertThat(request.thenCompose(checkpoint -> checkpoint)).succeedsWithin(TestCluster.LONG);
    }

    @Test
    void shouldCoverWhatWasCommittedBeforeTheRequest() throws IOException {
        replica.machine().beforeCheckpoint = this::hold;
        CompletableFuture<Long> first = group.checkpoint(NEVER);
        await().until(held::isDone);
        replica.append(leader.append(TermIndex.valueOf(1, 1), 2, "c"));
        replica.append(leader.heartbeat(TermIndex.valueOf(1, 2), 2));
        CompletableFuture<Long> second = group.checkpoint(NEVER);
        released.complete(true);

        assertThat(first).succeedsWithin(TestCluster.LONG).isEqualTo(1L);
        assertThat(second).succeedsWithin(TestCluster.LONG).isEqualTo(2L);
    }

    private void hold() {
        held.complete(true);
        released.join();
    }

    private static void assertFails(CompletableFuture<Long> checkpoint, ErrorCode code, String reason) {
        assertThat(checkpoint)
                .failsWithin(TestCluster.LONG)
                .withThrowableOfType(ExecutionException.class)
                .havingCause()
                .withMessageContaining(reason)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
