package io.gq.raft;

import static io.gq.raft.TestCluster.DISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.GroupId;
import io.gq.core.replication.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GroupRegistryTest {

    private static final GroupId GROUP = new GroupId(UUID.fromString("7b1f0c3e-0000-4000-8000-000000000001"));

    @TempDir
    Path directory;

    @Test
    void shouldRememberWhatWasPut() throws Exception {
        GroupRegistry registry = new GroupRegistry(DISK, directory.resolve("registry"));
        GroupRegistry.Entry entry =
                new GroupRegistry.Entry(GroupRegistry.State.CREATED, List.of(LoneReplica.SECOND, LoneReplica.THIRD));

        assertThat(registry.find(GROUP)).isEmpty();
        registry.put(GROUP, entry);
        registry.put(TestCluster.newGroup(), new GroupRegistry.Entry(GroupRegistry.State.DELETING, List.of()));

        GroupRegistry again = new GroupRegistry(DISK, directory.resolve("registry"));
        assertThat(again.find(GROUP)).contains(entry);
        assertThat(again.all()).hasSize(2).containsEntry(GROUP, entry);
        again.remove(GROUP);
        again.remove(GROUP);
        assertThat(again.find(GROUP)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"7, true", "6, false"})
    void shouldKeepADismissalThroughARecoveryIfTheLogReachesIt(long lastIndex, boolean kept) throws Exception {
        GroupRegistry registry = new GroupRegistry(DISK, directory);
        LogPosition dismissal = new LogPosition(2, 7);
        registry.put(
                GROUP, new GroupRegistry.Entry(GroupRegistry.State.CREATED, List.of(), Distrust.UNSYNCED, dismissal));

        registry.distrust(GROUP, Distrust.UNSYNCED);
        registry.trust(GROUP, new LogPosition(2, lastIndex));

        assertThat(registry.find(GROUP).orElseThrow().dismissal()).isEqualTo(kept ? dismissal : new LogPosition(0, 0));
    }

    @Test
    void shouldTrustOnlyADistrustedGroup() throws Exception {
        GroupRegistry registry = new GroupRegistry(DISK, directory);
        registry.put(GROUP, new GroupRegistry.Entry(GroupRegistry.State.DISTRUSTED, List.of(LoneReplica.SECOND)));

        assertThat(registry.trust(GROUP, LogPosition.NONE)).isTrue();
        assertThat(registry.trust(GROUP, LogPosition.NONE)).isFalse();

        assertThat(registry.find(GROUP))
                .contains(new GroupRegistry.Entry(GroupRegistry.State.CREATED, List.of(LoneReplica.SECOND)));
    }

    @Test
    void shouldKeepItsForm() throws Exception {
        GroupRegistry registry = new GroupRegistry(DISK, directory);
        registry.put(GROUP, new GroupRegistry.Entry(GroupRegistry.State.CREATED, List.of(LoneReplica.SECOND)));

        assertThat(Files.readString(directory.resolve(GROUP.toString())))
                .isEqualTo("gq-group 1 b5c3a3fa\nstate created\nfounder 2-0000000000000002\n");
    }

    @Test
    void shouldSayWhyAReplicaIsDistrustedInAFormThatOlderBrokersRead() throws Exception {
        GroupRegistry registry = new GroupRegistry(DISK, directory);
        GroupRegistry.Entry damaged = new GroupRegistry.Entry(
                GroupRegistry.State.DISTRUSTED, List.of(LoneReplica.SECOND), Distrust.damaged("rotten\nhere"));
        GroupRegistry.Entry other = new GroupRegistry.Entry(
                GroupRegistry.State.DISTRUSTED, List.of(), new Distrust(false, "an older copy"));

        registry.put(GROUP, damaged);
        assertThat(registry.find(GROUP)).contains(damaged);
        assertThat(Files.readString(directory.resolve(GROUP.toString())))
                .endsWith(
                        "\nstate distrusted\nfounder 2-0000000000000002\ndamaged its files are damaged: rotten here\n");
        registry.put(GROUP, other);
        assertThat(registry.find(GROUP)).contains(other);
    }

    @Test
    void shouldDistrustAnEntryWhenItWasAltered() throws Exception {
        GroupRegistry registry = new GroupRegistry(DISK, directory);
        registry.put(GROUP, new GroupRegistry.Entry(GroupRegistry.State.CREATED, List.of(LoneReplica.SECOND)));
        Path file = directory.resolve(GROUP.toString());
        Files.writeString(file, Files.readString(file).replace("created", "deleting"));

        assertThat(registry.all()).containsOnlyKeys(GROUP);
        assertThat(registry.find(GROUP)).hasValueSatisfying(entry -> {
            assertThat(entry.state()).isEqualTo(GroupRegistry.State.DISTRUSTED);
            assertThat(entry.distrust().damaged()).isTrue();
        });
        assertThatThrownBy(() -> GroupRegistry.decode(DISK, file)).isInstanceOf(IOException.class);
    }
}
