package io.gq.simulation.cluster;

import static io.gq.simulation.machine.Machines.address;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.BrokerFlags;
import io.gq.broker.config.ConfigLoader;
import io.gq.simulation.machine.Machines;
import io.gq.simulation.machine.SimulatedDisk;
import io.gq.simulation.world.Draw;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The brokers' settings for one seed. Small limits make rare work common: checkpoints, snapshots, new segments and backpressure. */
final class ClusterSettings {

    static final int PORT = 9092;

    private static final int VOTERS = 3;

    private final List<String> shared = new ArrayList<>(List.of(
            "data_dir=" + SimulatedDisk.DATA,
            "insecure=true",
            "http.enabled=false",
            "listeners.kafka.api=kafka",
            "listeners.amqp.api=amqp",
            "storage.replicas_max=1000",
            "storage.table_memory_bytes=64MB",
            "tiering.location=/bucket",
            "tiering.extent_bytes=16KB",
            "tiering.deletion_delay=1m",
            "compaction.key_map_bytes=1MB"));

    /** @param slowdown stretches the intervals of maintenance, as it does the clients' pauses */
    ClusterSettings(RandomGenerator random, int slowdown, List<String> security) {
        Map<String, List<String>> choices = new TreeMap<>();
        choices.put("raft.controller_snapshot_entries", List.of("100", "400", "2000"));
        choices.put("raft.log_cache_bytes", List.of("64KB", "64MB"));
        choices.put("raft.snapshot_entries", List.of("100", "400", "20000"));
        choices.put("raft.log_entries_kept", List.of("5", "50", "20000"));
        choices.put("raft.pending_entries_max", List.of("10", "1024", "1024"));
        choices.put("storage.cleanup_interval", List.of(slowdown + "s", "5s", "20s"));
        choices.put("storage.preallocate_bytes", List.of("4KB", "64KB"));
        choices.put("append.inline_bytes_max", List.of("256", "4KB"));
        choices.put("append.entries_in_flight_max", List.of("1", "8"));
        choices.put("topics.segment_age", List.of(10 * slowdown + "s", "7d"));
        choices.put("groups.shards", List.of("1", "2", "4"));
        choices.put("producers.id_block", List.of("2", "1000"));
        choices.put("scrub.interval", List.of(30 * slowdown + "s", "7d"));
        choices.put("balance.delay", List.of("1s", "10s"));
        choices.put("moves.concurrent_max", List.of("1", "4"));
        choices.put("shutdown.timeout", List.of("1s", "30s")); // in a second, some replicas close without a sync
        choices.forEach((key, values) -> shared.add(key + "=" + values.get(random.nextInt(values.size()))));
        if (shared.contains("shutdown.timeout=1s")) {
            shared.add("shutdown.transfer_timeout=" + Draw.between(random, 500, 700) + "ms");
        }
        // Beacons and heartbeats are most of an idle cluster's events, so most seeds send them less often than by
        // default.
        if (random.nextInt(4) > 0) {
            shared.addAll(List.of(
                    "mesh.beacon_interval=200ms",
                    "mesh.silence=800ms",
                    "mesh.silence_max=2s",
                    "cluster.heartbeat_interval=1s"));
        }
        shared.add(IntStream.rangeClosed(1, VOTERS)
                .mapToObj(node -> node + "@" + address(node) + ":" + PORT)
                .collect(Collectors.joining(",", "controllers=", "")));
        shared.addAll(security);
    }

    BrokerConfig of(int node) {
        List<String> settings = new ArrayList<>(shared);
        settings.add("node_id=" + node);
        settings.add("listeners.grpc.bind=" + address(node) + ":" + PORT);
        settings.add("listeners.kafka.bind=" + address(node) + ":" + Machines.KAFKA_PORT);
        settings.add("listeners.amqp.bind=" + address(node) + ":" + Machines.AMQP_PORT);
        settings.add("listeners.raft.bind=" + address(node) + ":8001");
        settings.add("listeners.controller.bind=" + address(node) + ":8101");
        settings.add("listeners.raft_replicated.bind=" + address(node) + ":8201");
        return ConfigLoader.load(
                        new BrokerFlags(Optional.empty(), Optional.empty(), Optional.empty(), settings), Map.of())
                .config();
    }

    @Override
    public String toString() {
        return String.join(" ", shared);
    }
}
