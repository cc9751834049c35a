package io.gq.broker.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.gq.broker.config.HostPort;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataDirectoryTest {

    private static final NodeId NODE = new NodeId(2);
    private static final String CLUSTER = "3f2b8f0a-7a53-4c8e-9a51-0d6a7c1e2b34";
    private static final List<PeerId> FOUNDERS =
            List.of(PeerId.parse("1-00000000000000aa"), PeerId.parse("2-00000000000000bb"));

    private final RandomGenerator random = new Random(42);

    @TempDir
    Path temp;

    @Test
    void shouldFormatAnEmptyDirectoryOnceAndKeepItsIncarnation() throws IOException {
        Path dir = temp.resolve("deep/er");
        PeerId first;
        try (DataDirectory data = DataDirectory.open(new LocalDisk(), dir, NODE, random)) {
            first = data.peer();
            assertThat(first.node()).isEqualTo(NODE);
            assertThat(data.clusterId()).isEmpty();
        }
        try (DataDirectory data = DataDirectory.open(new LocalDisk(), dir, NODE, random)) {
            assertThat(data.peer()).isEqualTo(first);
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir)))
                .isEqualTo("rwx------");
        try (DataDirectory other = DataDirectory.open(new LocalDisk(), temp.resolve("other"), NODE, random)) {
            assertThat(other.peer()).isNotEqualTo(first);
        }
    }

    @Test
    void shouldRememberTheClusterWhenFounded() {
        try (DataDirectory data = DataDirectory.open(new LocalDisk(), temp, NODE, random)) {
            data.found(CLUSTER, FOUNDERS, 1);
            data.found(CLUSTER, List.of(), 1);
        }
        try (DataDirectory data = DataDirectory.open(new LocalDisk(), temp, NODE, random)) {
            assertThat(data.clusterId()).contains(CLUSTER);
            assertThat(data.founders()).isEqualTo(FOUNDERS);
            assertRefused(ErrorCode.CLUSTER_MISMATCH, CLUSTER, () -> data.found("another", FOUNDERS, 1));
            assertRefused(ErrorCode.CLUSTER_MISMATCH, "another", () -> data.checkCluster("another"));
            data.checkCluster(CLUSTER);
            assertThat(data.clusterId()).contains(CLUSTER);
        }
    }

    @Test
    void shouldRefuseASecondUserOfTheDirectory() {
        try (DataDirectory data = DataDirectory.open(new LocalDisk(), temp, NODE, random)) {
            assertRefused(
                    ErrorCode.DATA_DIR_IN_USE,
                    data.path().toString(),
                    () -> DataDirectory.open(new LocalDisk(), temp, NODE, random));
        }
        DataDirectory.open(new LocalDisk(), temp, NODE, random).close();
    }

    @Test
    void shouldKeepTheLockWhenASecondUserOfThisProcessIsRefused() throws IOException {
        Path locks = Path.of("/proc/locks");
        assumeThat(locks).isReadable();
        try (DataDirectory data = DataDirectory.open(new LocalDisk(), temp, NODE, random)) {
            String held = ":" + Files.getAttribute(temp.resolve("gq.lock"), "unix:ino") + " ";
            assertThat(locks).content().contains(held);

            assertRefused(
                    ErrorCode.DATA_DIR_IN_USE,
                    data.path().toString(),
                    () -> DataDirectory.open(new LocalDisk(), temp, NODE, random));
            assertRefused(ErrorCode.DATA_DIR_IN_USE, data.path().toString(), () -> StoppedDirectory.lock(temp));

            assertThat(locks).content().contains(held);
        }
    }

    @Test
    void shouldRefuseTheDirectoryOfAnotherNode() {
        DataDirectory.open(new LocalDisk(), temp, NODE, random).close();

        assertRefused(
                ErrorCode.DATA_DIR_MISMATCH,
                "node 2, but node_id is 3",
                () -> DataDirectory.open(new LocalDisk(), temp, new NodeId(3), random));
    }

    @Test
    void shouldRefuseADirectoryWithFilesThatAreNotItsOwn() throws IOException {
        Files.writeString(temp.resolve("thesis.txt"), "do not lose");

        assertRefused(
                ErrorCode.DATA_DIR_MISMATCH,
                "thesis.txt",
                () -> DataDirectory.open(new LocalDisk(), temp, NODE, random));
        assertThat(temp.resolve("thesis.txt")).hasContent("do not lose");
        assertThat(temp).isDirectoryNotContaining("glob:**gq*");
    }

    @Test
    void shouldRefuseADirectoryThatCannotBeWritten() throws IOException {
        Path file = Files.writeString(temp.resolve("file"), "");

        assertRefused(
                ErrorCode.STORAGE_ERROR,
                "cannot write to",
                () -> DataDirectory.open(new LocalDisk(), file.resolve("below"), NODE, random));
    }

    @ParameterizedTest
    @CsvSource({"node_id=2,node_id=3", "gq-data,xx-data", "founders=,f=", "crc32c=,crc32c=0", "directory 1,directory 3"
    })
    void shouldRefuseADamagedMetaFile(String whole, String damaged) throws IOException {
        DataDirectory.open(new LocalDisk(), temp, NODE, random).close();
        Path meta = temp.resolve(MetaFile.NAME);
        Files.writeString(meta, Files.readString(meta).replace(whole, damaged));

        assertRefused(
                ErrorCode.STORAGE_ERROR, "damaged", () -> DataDirectory.open(new LocalDisk(), temp, NODE, random));
    }

    @Test
    void shouldRefuseAMetaFileOfALaterVersion() throws IOException {
        DataDirectory.open(new LocalDisk(), temp, NODE, random).close();
        Path meta = temp.resolve(MetaFile.NAME);
        Files.writeString(meta, "gq-data-directory 3\nanother=format\n");

        assertRefused(
                ErrorCode.UNSUPPORTED_VERSION,
                ": 3 (expected: 1 or 2",
                () -> DataDirectory.open(new LocalDisk(), temp, NODE, random));
    }

    /** The first release opens version 1 alone. */
    @Test
    void shouldStayAsItWasUntilTheFeatureLevelIsRaised() throws IOException {
        Path meta = temp.resolve(MetaFile.NAME);
        try (DataDirectory data = DataDirectory.open(new LocalDisk(), temp, NODE, random)) {
            data.found(CLUSTER, FOUNDERS, 1);
            assertThat(Files.readAllLines(meta))
                    .startsWith("gq-data-directory 1")
                    .hasSize(6);

            data.raiseFeatureLevel(2);
            data.raiseFeatureLevel(1);
            assertThat(Files.readAllLines(meta))
                    .startsWith("gq-data-directory 2")
                    .contains("feature_level=2");
            int unknown = Feature.LEVEL_KNOWN + 1;
            assertRefused(ErrorCode.UNSUPPORTED_VERSION, "cluster: " + unknown, () -> data.raiseFeatureLevel(unknown));
        }
        try (DataDirectory data = DataDirectory.open(new LocalDisk(), temp, NODE, random)) {
            assertThat(data.featureLevel()).isEqualTo(2);
            assertThat(data.clusterId()).contains(CLUSTER);
            assertThat(data.founders()).isEqualTo(FOUNDERS);
        }
    }

    @Test
    void shouldRefuseADirectoryOfAHigherFeatureLevelBeforeItOpensAnything() throws IOException {
        try (DataDirectory data = DataDirectory.open(new LocalDisk(), temp, NODE, random)) {
            data.raiseFeatureLevel(2);
        }
        Path meta = temp.resolve(MetaFile.NAME);
        String later = Files.readString(meta).replace("feature_level=2", "feature_level=9");
        String body = later.substring(0, later.indexOf("crc32c="));
        Files.writeString(meta, body + "crc32c=" + DurableFiles.crc(body) + "\n");

        assertRefused(
                ErrorCode.UNSUPPORTED_VERSION, ": 9", () -> DataDirectory.open(new LocalDisk(), temp, NODE, random));
        assertThat(meta).hasContent(body + "crc32c=" + DurableFiles.crc(body) + "\n");
    }

    @Test
    void shouldFormatAgainWhenAFirstFormatWasCutShort() throws IOException {
        Files.writeString(temp.resolve(MetaFile.NAME + ".tmp"), "gq-data");

        DataDirectory.open(new LocalDisk(), temp, NODE, random).close();
        assertThat(temp.resolve(MetaFile.NAME)).exists();
    }

    @Test
    void shouldRememberAddressesAndGoOnWithoutThemWhenDamaged() throws IOException {
        Map<NodeId, Map<String, HostPort>> nodes = Map.of(
                new NodeId(1), Map.of("grpc", HostPort.parse("[::1]:9092"), "raft", HostPort.parse("host-1:8001")));
        try (DataDirectory data = DataDirectory.open(new LocalDisk(), temp, NODE, random)) {
            assertThat(data.addresses().load()).isEmpty();
            data.addresses().store(nodes);
            assertThat(data.addresses().load()).isEqualTo(nodes);

            Path file = temp.resolve("gq.addresses");
            Files.writeString(file, Files.readString(file).replace("host-1", "host-2"));
            assertThat(data.addresses().load()).isEmpty();
            Files.writeString(file, "");
            assertThat(data.addresses().load()).isEmpty();
        }
    }

    private static void assertRefused(ErrorCode code, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContaining(message);
    }
}
