package io.gq.it;

import static io.gq.it.cluster.Topics.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.DirectoryCheck;
import io.gq.cli.Tool;
import io.gq.core.GroupId;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.Topics;
import io.gq.store.RocksStateStore;
import io.gq.store.RocksStateStoreConfig;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Corruption that is planted, or looked for, while a broker is stopped. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class VerifyStoppedBrokerTest {

    private static final int RECORDS = 60;

    private static ClusterFixture cluster;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("verify-stopped")
                .profile(Profile.PROCESSES)
                .set("append.inline_bytes_max", "0") // what lies in the Raft log too is mended from there
                .set("scrub.bytes_per_second", "0")
                .start();
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @Test
    void shouldCompareTablesUnderLoadAndFindAPlantedRow() throws Exception {
        Topics topics = new Topics(cluster);
        AdminTool admin = new AdminTool(cluster);
        topics.create("tables", 1, 3, Map.of("deduplication_enabled", "true"));
        topics.append("tables", 0, bytes("first"));
        topics.awaitReplicasEqual("tables");
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
            for (int i = 0; !done.get(); i++) {
                topics.append("tables", 0, bytes("record " + i));
            }
        });
        try {
            Tool.Run equal = admin.run("verify", "tables", "-o", "json");
            assertThat(equal.exit()).as(equal.out() + equal.err()).isZero();
            assertThat(equal.out()).containsPattern("\"tables_compared\" *: *true");
        } finally {
            done.set(true);
            load.join();
        }

        FixtureBroker victim = topics.followers("tables", 0).get(0);
        GroupId group = GroupId.parse(topics.groupId("tables", 0));
        assertThat(victim.metric("gq_table_replay_writes").orElseThrow()).isPositive();
        victim.terminate();
        try (RocksStateStore store = RocksStateStore.open(
                victim.dataDir().resolve("state"), RocksStateStoreConfig.defaults(), System::nanoTime)) {
            store.commit(store.batch(group).put(new byte[] {'r', 0, '~'}, bytes("planted")));
        }
        cluster.startAll();
        topics.awaitReplicasEqual("tables");

        Tool.Run found = admin.run("verify", "tables");
        assertThat(found.exit()).as(found.out() + found.err()).isEqualTo(1);
        assertThat(found.out()).contains("DIFFERS from another replica: table digest");
    }

    @Test
    @Order(Integer.MAX_VALUE) // it leaves a broker stopped
    void shouldFindDamageInTheDirectoryOfAStoppedBroker() {
        Topics topics = new Topics(cluster);
        topics.create("stopped", 1, 3);
        String marker = "<" + UUID.randomUUID() + ">";
        IntStream.range(0, 3 * RECORDS)
                .forEach(i -> topics.append("stopped", 0, bytes((i == 20 ? marker : "x") + "y".repeat(500))));
        topics.awaitReplicasEqual("stopped");
        FixtureBroker victim = topics.followers("stopped", 0).get(0);
        String group = topics.groupId("stopped", 0);
        assertThat(DirectoryCheck.of(victim.dataDir()).err()).contains("DATA_DIR_IN_USE");
        victim.terminate();

        Tool.Run clean = DirectoryCheck.of(victim.dataDir());
        assertThat(clean.exit()).as(clean.out() + clean.err()).isZero();
        assertThat(clean.out()).containsPattern("ok +stopped-0 +" + group + " .*offsets \\[0," + 3 * RECORDS + "\\)");

        Rot rotten = Rot.in(victim, topics, "stopped", marker);
        Tool.Run segment = DirectoryCheck.of(victim.dataDir());
        assertThat(segment.exit()).isEqualTo(1);
        assertThat(segment.out()).containsPattern("DAMAGED +stopped-0 +" + group);
        DataFiles.flip(rotten.file(), rotten.position());
        assertThat(DirectoryCheck.of(victim.dataDir()).exit()).isZero();

        Path log = DataFiles.ofGroup(victim.dataDir(), group).stream()
                .filter(file -> file.getFileName().toString().startsWith("log_"))
                .findFirst()
                .orElseThrow();
        DataFiles.flip(log, 20);
        Tool.Run raft = DirectoryCheck.of(victim.dataDir());
        assertThat(raft.exit()).isEqualTo(1);
        assertThat(raft.out()).containsPattern("DAMAGED +stopped-0 +" + group).contains(log.toString());
    }
}
