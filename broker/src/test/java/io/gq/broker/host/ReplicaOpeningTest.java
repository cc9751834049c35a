package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.broker.host.ReplicaOpening.Opened;
import io.gq.broker.repair.DistrustedReplicas;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogPosition;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.raft.Presence;
import io.gq.testing.FileDamage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real Raft servers; the third comes back from its disk, and is brought up as its broker does it. */
@Tag("slow")
class ReplicaOpeningTest {

    private static final NodeId THIRD = new NodeId(3);

    @TempDir
    Path directory;

    private final GroupId group = new GroupId(UUID.randomUUID());
    private RaftTrio trio;

    @BeforeEach
    void found() throws Exception {
        trio = new RaftTrio(directory, group);
        trio.awaitLeader();
    }

    @AfterEach
    void stop() {
        trio.close();
    }

    @Test
    void shouldBeAVoterAgainWhenItWasDismissedWhileItWasDown() throws Exception {
        trio.stop(THIRD);
        NodeId leader = trio.awaitLeader();
        trio.dismiss(leader, group, THIRD, RaftTrio.LONG).join();
        trio.start(THIRD);
        ReplicaOpening opening = trio.opening(THIRD);

        assertThat(open(opening, trio::leader)).as("a member, for all it knows").isCompleted();
        await().atMost(RaftTrio.LONG).until(() -> trio.failures(THIRD) == 1);
        Opened opened = open(opening, trio::leader).get(30, TimeUnit.SECONDS);

        assertThat(opened.group().members().voters())
                .hasSize(3)
                .extracting(PeerId::node)
                .contains(THIRD);
        await().until(() -> opened.group().leadership().role() == Leadership.Role.FOLLOWER);
        assertThat(trio.failures(THIRD)).isEqualTo(1);
    }

    @Test
    void shouldBeRebuiltWhenItsFilesStayUnreadableAndOnlyThen() throws Exception {
        trio.stop(THIRD);
        makeUnreadable(trio.logFile(THIRD));
        trio.start(THIRD);
        ReplicaOpening opening = trio.opening(THIRD);

        for (int attempt = 0; attempt < 2 * ReplicaOpening.UNREADABLE_ATTEMPTS; attempt++) {
            assertStorageError(opening, Optional::empty); // nobody leads: this copy may be needed
        }
        opening = trio.opening(THIRD);
        for (int attempt = 1; attempt < ReplicaOpening.UNREADABLE_ATTEMPTS; attempt++) {
            assertStorageError(opening, this::leader);
        }
        assertThat(trio.host(THIRD).presence(group)).isEqualTo(Presence.PRESENT);
        assertThat(trio.aside(THIRD)).isEmpty();

        open(opening, this::leader).get(30, TimeUnit.SECONDS);
        assertThat(trio.host(THIRD).group(group).orElseThrow().members().voters())
                .hasSize(3);
        assertThat(trio.aside(THIRD)).hasSize(1);
    }

    /** As after a power loss of all machines, with an operator who lets the more complete of the two vote. */
    @Test
    void shouldBeLedAgainWhenTwoOfThreeAreCorruptAndOneIsTrusted() throws Exception {
        List<NodeId> all = List.of(new NodeId(1), new NodeId(2), THIRD);
        all.forEach(trio::stop);
        for (NodeId node : all) {
            if (node.value() > 1) {
                FileDamage.flipLastByte(trio.logFile(node));
            }
            trio.start(node);
        }
        assertThat(open(trio.opening(all.get(0)), trio::leader)).isCompleted();
        for (NodeId node : all.subList(1, 3)) {
            assertThatThrownBy(() -> open(trio.opening(node), trio::leader))
                    .hasMessageContaining("its files are damaged")
                    .hasMessageContaining("gq-admin recover-partitions");
        }

        NodeId second = all.get(1);
        List<GroupId> reopened = new ArrayList<>();
        DistrustedReplicas distrusted = new DistrustedReplicas(
                trio.peer(second),
                List.of(new DistrustedReplicas.Lane(trio.host(second), trio.machines(second), reopened::add)));
        ReplicaStatus status = distrusted.describe(group, true).orElseThrow();
        assertThat(status.getRole()).isEqualTo("DISTRUSTED");
        assertThat(status.getDamaged()).isTrue();
        assertThat(status.getVotersList()).containsExactlyInAnyOrder(1, 2, 3);
        distrusted.trust(group, new LogPosition(status.getLastTerm(), status.getLastIndex()));
        assertThat(reopened).containsExactly(group);
        assertThat(distrusted.describe(group, true)).isEmpty();

        assertThat(open(trio.opening(second), trio::leader)).isCompleted();
        trio.awaitLeader();
        open(trio.opening(THIRD), trio::leader).get(30, TimeUnit.SECONDS);
        assertThat(trio.host(THIRD).group(group).orElseThrow().members().voters())
                .hasSize(3);
        assertThat(trio.aside(second)).as("it was needed").isEmpty();
        assertThat(trio.aside(THIRD)).hasSize(1);
    }

    /** Waits for one: on a busy machine it may be replaced meanwhile. */
    private Optional<NodeId> leader() {
        return Optional.of(trio.awaitLeader());
    }

    private CompletableFuture<Opened> open(ReplicaOpening opening, Supplier<Optional<NodeId>> leader) {
        return opening.open(group, List.of(), leader, joining -> {});
    }

    private void assertStorageError(ReplicaOpening opening, Supplier<Optional<NodeId>> leader) {
        assertThatThrownBy(() -> open(opening, leader))
                .isInstanceOf(BrokerException.class)
                .extracting(e -> ((BrokerException) e).code())
                .isEqualTo(ErrorCode.STORAGE_ERROR);
    }

    /** A directory can be opened, and gives an error where it is read. */
    private static void makeUnreadable(Path file) throws Exception {
        Files.delete(file);
        Files.createDirectory(file);
        try (Stream<Path> content = Files.list(file)) {
            assertThat(content).isEmpty();
        }
    }
}
