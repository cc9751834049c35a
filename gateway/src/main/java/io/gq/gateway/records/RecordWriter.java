package io.gq.gateway.records;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.core.record.Compression;
import io.gq.core.service.Principal;
import io.gq.core.service.ProduceService;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicSpec;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Writes single records through their partition's leader. */
public final class RecordWriter {

    private record Append(String topic, int partition, ByteBuffer batch) {}

    /** @param known whether deduplication already knew the record's key and id */
    public record Written(int partition, long offset, boolean known) {}

    private final Cluster cluster;
    private final Call<Append, Written> append;

    public RecordWriter(Cluster cluster) {
        this.cluster = cluster;
        append = cluster.defineAppend("records.append", Append.class, new TypeReference<>() {}, this::localAppend);
    }

    public CompletableFuture<Written> write(Principal principal, String name, RecordDraft record) {
        TopicDescription topic = cluster.topic(principal, name);
        int partition = record.partitionIn(topic, anyPartition(cluster, topic));
        ByteBuffer batch = record.batch(
                Compression.named(topic.config().getOrDefault("compression_type", ""))
                        .orElse(Compression.NONE),
                cluster.backend().clock().millis(),
                cluster.local().cluster().node(principal).batchBytesMax());
        return cluster.atLeader(principal, name, partition, append, new Append(name, partition, batch));
    }

    /** Chooses a partition for records without a key, preferring one that has a leader. */
    static int anyPartition(Cluster cluster, TopicDescription topic) {
        List<TopicDescription.Partition> led = topic.partitions().stream()
                .filter(partition -> partition.leader() != null)
                .toList();
        return led.isEmpty()
                ? 0
                : led.get(cluster.backend().random().nextInt(led.size())).partition();
    }

    private CompletableFuture<Written> localAppend(Principal principal, Append request) {
        return produce(cluster, principal, request.topic(), request.partition(), request.batch())
                .thenApply(produced -> new Written(
                        request.partition(),
                        produced.baseOffset(),
                        !produced.known().isEmpty()));
    }

    /** Appends a batch to a partition that this broker leads. */
    static CompletableFuture<ProduceService.Produced> produce(
            Cluster cluster, Principal principal, String topic, int partition, ByteBuffer original) {
        // The service takes ownership of the buffer, and a retry needs the original.
        ByteBuffer batch = ByteBuffer.allocate(original.remaining())
                .put(original.duplicate())
                .flip();
        cluster.backend().producedBytes().accept(batch.remaining());
        return cluster.local()
                .produce()
                .produce(principal, TopicSpec.named(topic), partition, batch, Cluster.COMMIT_TIMEOUT);
    }
}
