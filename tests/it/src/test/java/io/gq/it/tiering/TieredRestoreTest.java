package io.gq.it.tiering;

import static io.gq.it.tiering.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups and restores of a topic that is larger than the disks. */
@Tag("node")
class TieredRestoreTest {

    private static final int DISK_MB = 3;
    private static final int RECORDS = 10 * DISK_MB * 1_000;

    @TempDir
    static Path folder;

    private static TieredCluster source;
    private static TieredCluster target;

    @BeforeAll
    static void start() throws IOException {
        source = new TieredCluster(ClusterFixture.named("tiered-source").nodes(1), folder.resolve("store"));
        target = new TieredCluster(
                ClusterFixture.named("tiered-target")
                        .nodes(1)
                        .set("storage.stored_bytes_max", DISK_MB + "MB")
                        .set("storage.disk_check_interval", "50ms")
                        .set("storage.disk_reserve_bytes", "1MB"),
                folder.resolve("store"));
        source.topics.create("history", 1, 1, EAGER);
        source.produce("history", 0, RECORDS);
        source.awaitEvicted("history");
    }

    @AfterAll
    static void stop() {
        Stream.of(source, target).filter(Objects::nonNull).forEach(TieredCluster::close);
    }

    @Test
    void shouldRestoreATopicOfTenTimesTheDiskWithoutTheObjectsOfTheOriginal() {
        String backup = folder.resolve("backup").toString();
        source.run("backup", "--to", backup);

        target.run("restore", "--from", backup);

        // The broker checks its disk only periodically, so a fast restore can finish by overfilling it, even before the
        // first upload.
        await().atMost(TieredCluster.PATIENCE).untilAsserted(() -> {
            assertThat(target.objects(target.topics.info("history"))).isNotEmpty();
            assertThat(target.brokers.node(1).metric("gq_disk_free_bytes").orElseThrow())
                    .isGreaterThan(1 << 20);
        });
        target.assertConsumes("history", 0, RECORDS);
    }
}
