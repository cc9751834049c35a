package io.gq.it;

import static io.gq.it.cluster.Topics.batch;
import static io.gq.it.cluster.Topics.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.gq.core.ErrorCode;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.ReadLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Brokers whose data directory is on a small file system that fills up. */
@Tag("cluster")
class FullDiskTest {

    @Test
    void shouldRefuseProduceAndGoOnReadingWhenDiskIsFull() throws Exception {
        ClusterFixture cluster = ClusterFixture.named("full-disk").nodes(1).build();
        Path disk = Files.createDirectories(cluster.dir().resolve("disk"));
        assumeThat(run("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", disk.toString()))
                .as("a small disk can be mounted")
                .isZero();
        try {
            FixtureBroker broker = cluster.node(1);
            broker.set("data_dir", disk.resolve("data").toString());
            broker.set("storage.disk_reserve_bytes", "32MB");
            cluster.startAll();
            Topics topics = new Topics(cluster);
            topics.create("filled", 1, 1);
            long first = topics.append("filled", 0, bytes("before"));
            Path filler = disk.resolve("filler");
            fill(filler, disk, 16 << 20);

            ProduceResponse refused = await("produce refused")
                    .atMost(Duration.ofSeconds(10))
                    .until(() -> topics.produce("filled", 0, batch(bytes("while full"))), ProduceResponse::hasError);
            assertThat(refused.getError().getName()).isEqualTo(ErrorCode.DISK_FULL.name());
            assertThat(refused.getError().getRetriable()).isTrue();
            try (RawClient client = new RawClient(broker.address())) {
                assertThat(client.dump("filled", 0, ReadLevel.READ_LEVEL_LEADER).rows())
                        .as("reads go on")
                        .isNotEmpty();
            }

            Files.delete(filler);

            await("produce resumes by itself")
                    .atMost(Duration.ofSeconds(15))
                    .until(() ->
                            !topics.produce("filled", 0, batch(bytes("after"))).hasError());
            assertThat(first).isZero();
            assertThat(broker.alive()).isTrue();
        } finally {
            cluster.close();
            run("umount", "-l", disk.toString());
        }
    }

    @Test
    void shouldLeadWhereThereIsRoomWhileADiskIsFull() throws Exception {
        ClusterFixture cluster = ClusterFixture.named("full-disk-of-three")
                .set("balance.enabled", "true")
                .build();
        Path disk = Files.createDirectories(cluster.dir().resolve("disk"));
        assumeThat(run("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", disk.toString()))
                .as("a small disk can be mounted")
                .isZero();
        try {
            cluster.node(1).set("data_dir", disk.resolve("data").toString());
            cluster.node(1).set("storage.disk_reserve_bytes", "32MB");
            cluster.startAll();
            Topics topics = new Topics(cluster);
            topics.create("roomy", 3, 3);
            await("a leader on node 1").atMost(Duration.ofSeconds(60)).until(() -> leads(topics, cluster.node(1)));

            fill(disk.resolve("filler"), disk, 16 << 20);
            await("no leader on node 1").atMost(Duration.ofSeconds(30)).until(() -> !leads(topics, cluster.node(1)));
            for (int partition = 0; partition < 3; partition++) {
                topics.append("roomy", partition, bytes("while a disk is full"));
            }

            Files.delete(disk.resolve("filler"));
            await("a leader on node 1 again").atMost(Duration.ofSeconds(60)).until(() -> {
                cluster.advance(Duration.ofSeconds(1));
                return leads(topics, cluster.node(1));
            });
        } finally {
            cluster.close();
            run("umount", "-l", disk.toString());
        }
    }

    private static boolean leads(Topics topics, FixtureBroker broker) {
        return IntStream.range(0, 3).anyMatch(partition -> topics.leader("roomy", partition) == broker);
    }

    /** Writes until no more than {@code leave} bytes are free. */
    private static void fill(Path file, Path disk, long leave) throws IOException {
        byte[] block = new byte[1 << 20];
        try (var out = Files.newOutputStream(file)) {
            while (Files.getFileStore(disk).getUsableSpace() > leave) {
                out.write(block);
            }
        }
    }

    private static int run(String... command) throws IOException, InterruptedException {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getInputStream().readAllBytes();
            return process.waitFor(10, TimeUnit.SECONDS) ? process.exitValue() : -1;
        } catch (IOException e) {
            return -1; // no such program here
        }
    }
}
