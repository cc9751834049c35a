package io.gq.broker.metrics;

import io.gq.broker.data.DiskGuard;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** What a node holds and how it stands, looked up when somebody asks. */
public final class NodeGauges {

    private NodeGauges() {}

    public static void register(
            BrokerMetrics metrics,
            HostedPartitions hosted,
            LeaderTable leaders,
            ImageHolder images,
            LongSupplier produceBytesPerS,
            IntSupplier distrusted,
            DiskGuard disk) {
        metrics.gauge(
                "gq_partitions_distrusted",
                "Replicas that are damaged or may have lost records," + " and have not yet rejoined their Raft group",
                Map.of(),
                distrusted::getAsInt);
        metrics.gauge(
                "gq_partitions_hosted",
                "Partition replicas open on this broker",
                Map.of(),
                () -> hosted.all().size());
        metrics.gauge(
                "gq_partitions_led",
                "Partitions that this broker leads and is ready to serve",
                Map.of(),
                () -> hosted.all().stream().filter(HostedPartition::leadsReady).count());
        metrics.gauge(
                "gq_partitions_leaderless",
                "Partitions with a replica on this broker and no known leader",
                Map.of(),
                () -> hosted.all().stream()
                        .filter(p -> leaders.leaderOf(p.id()).isEmpty())
                        .count());
        metrics.gauge(
                "gq_partitions_rebuilding",
                "Replicas on this broker that are being rebuilt from their peers",
                Map.of(),
                () -> hosted.all().stream().filter(p -> !p.serving()).count());
        metrics.gauge(
                "gq_stored_bytes", "Bytes of record batches stored on this broker", Map.of(), hosted::storedBytes);
        metrics.gauge(
                "gq_produce_rate_bytes",
                "Recent produce throughput in bytes per second, used" + " to place new partitions on less busy brokers",
                Map.of(),
                produceBytesPerS::getAsLong);
        metrics.gauge("gq_disk_free_bytes", "Free bytes on the disk that holds data_dir", Map.of(), disk::freeBytes);
        metrics.gauge(
                "gq_disk_refuses",
                "1 while produce requests are rejected for lack of disk space, otherwise 0",
                Map.of(),
                () -> disk.full() ? 1 : 0);
        metrics.gauge(
                "gq_image_version",
                "Version of the cluster metadata that this broker has applied",
                Map.of(),
                () -> images.image().version());
    }
}
