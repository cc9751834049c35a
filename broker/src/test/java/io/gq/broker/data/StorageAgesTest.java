package io.gq.broker.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.PeerId;
import io.gq.core.io.NioStorageFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageAgesTest {

    private static final PeerId SELF = PeerId.parse("2-0000000000000002");
    private static final PeerId OTHER = PeerId.parse("1-0000000000000001");

    @TempDir
    Path dir;

    @Test
    void shouldBeOutdatedWhenAnOlderCopyIsPutBack() throws Exception {
        StorageAges before = new StorageAges(new NioStorageFiles(), dir, SELF);
        before.grow();
        byte[] copy = Files.readAllBytes(dir.resolve(StorageAges.NAME));
        before.grow();
        Map<PeerId, Long> seenByOthers = before.told();

        assertThat(new StorageAges(new NioStorageFiles(), dir, SELF).learn(seenByOthers))
                .as("the same disk")
                .isFalse();
        Files.write(dir.resolve(StorageAges.NAME), copy);
        StorageAges restored = new StorageAges(new NioStorageFiles(), dir, SELF);
        assertThat(restored.outdated()).as("before anybody was asked").isFalse();
        assertThat(restored.learn(seenByOthers)).isTrue();

        restored.grow();
        assertThat(restored.told()).as("it does not catch up").containsEntry(SELF, 1L);
        assertThat(new StorageAges(new NioStorageFiles(), dir, SELF).outdated())
                .as("after a crash")
                .isTrue();
    }

    @Test
    void shouldBelieveADirectoryThatNobodyHasSeenOlder() {
        StorageAges unwritten = new StorageAges(new NioStorageFiles(), dir, SELF);

        assertThat(unwritten.learn(Map.of(OTHER, 40L))).isFalse();
        assertThat(unwritten.learn(Map.of(SELF, 0L))).isFalse();
        assertThat(dir).as("a cluster of one writes nothing").isEmptyDirectory();
        unwritten.grow();
        assertThat(new StorageAges(new NioStorageFiles(), dir, SELF).told()).isEqualTo(Map.of(SELF, 1L, OTHER, 40L));
    }

    @Test
    void shouldNotBelieveADirectoryOfBeforeAgesWereToldWhenOthersHaveSeenOne() {
        assertThat(new StorageAges(new NioStorageFiles(), dir, SELF).learn(Map.of(SELF, 1L)))
                .isTrue();
    }

    @Test
    void shouldBeginAnewWhenTheDirectoryIsANewStorage() {
        StorageAges outdated = new StorageAges(new NioStorageFiles(), dir, SELF);
        outdated.learn(Map.of(SELF, 7L, OTHER, 3L));

        PeerId renewed = PeerId.parse("2-00000000000000ff");
        StorageAges next = new StorageAges(new NioStorageFiles(), dir, renewed);

        assertThat(next.outdated()).isFalse();
        assertThat(next.told()).isEqualTo(Map.of(renewed, 0L, SELF, 7L, OTHER, 3L));
    }

    @Test
    void shouldTellNothingThatIsNotOnTheDisk() throws Exception {
        StorageAges ages = new StorageAges(new NioStorageFiles(), dir, SELF);
        ages.grow();
        Files.createDirectory(dir.resolve(StorageAges.NAME + ".tmp")); // in the way of the next one

        assertThatThrownBy(ages::grow).isInstanceOf(BrokerException.class);

        assertThat(ages.told()).containsEntry(SELF, 1L);
    }

    @Test
    void shouldTakeADamagedFileForNone() throws Exception {
        new StorageAges(new NioStorageFiles(), dir, SELF).grow();
        Path file = dir.resolve(StorageAges.NAME);
        Files.writeString(file, Files.readString(file).replace("=1", "=9"));

        assertThat(new StorageAges(new NioStorageFiles(), dir, SELF).told()).isEqualTo(Map.of(SELF, 0L));
    }
}
