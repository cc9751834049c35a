package io.gq.client.consumer;

import io.gq.client.BrokerAddress;
import io.gq.client.internal.BrokerConnection;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.FetchStreams;
import io.gq.client.internal.ReadLevels;
import io.gq.core.service.FetchService;
import io.gq.core.service.Isolation;
import io.gq.proto.v1.FetchPartition;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.FetchResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One fetch under way to one broker. Guarded by the {@link Fetcher}'s monitor, but for {@link #began}. */
final class FetchCall {

    final int node;
    final int waitMs;
    final List<PartitionFetch> partitions;
    private @Nullable CompletableFuture<FetchResponse> answer;
    private boolean interrupted;
    private volatile @Nullable BrokerConnection connection;

    FetchCall(int node, int waitMs, List<PartitionFetch> partitions) {
        this.node = node;
        this.waitMs = waitMs;
        this.partitions = List.copyOf(partitions);
    }

    /** Asks the broker for all partitions, from where each is. */
    CompletableFuture<FetchResponse> send(
            ClientRuntime runtime,
            FetchStreams streams,
            ConsumerConfig config,
            Isolation isolation,
            BrokerAddress address) {
        FetchRequest.Builder request = FetchRequest.newBuilder()
                .setMaxWaitMs(waitMs)
                .setMinBytes(config.fetchBytesMin())
                .setMaxBytes(Math.min(config.fetchBytes(), FetchService.ANSWER_BYTES_MAX))
                .setReadLevel(ReadLevels.toWire(config.level()))
                .setIsolation(ReadLevels.toWire(isolation));
        partitions.forEach(partition -> request.addPartitions(query(partition, config.partitionBytes())));
        Duration timeout = runtime.config().requestTimeout().plusMillis(waitMs);
        return runtime.connections().to(address).thenCompose(c -> {
            connection = c;
            return began(streams.fetch(c, request.build(), timeout));
        });
    }

    /** The connection on which the response has arrived. */
    BrokerConnection connection() {
        return Objects.requireNonNull(connection);
    }

    private static FetchPartition query(PartitionFetch partition, int bytesMax) {
        boolean probing = partition.isProbing();
        return FetchPartition.newBuilder()
                .setTopic(partition.topicRef())
                .setPartition(partition.topicPartition.partition())
                .setOffset(probing ? partition.continuity.probeOffset() : partition.fetchOffset)
                .setMaxBytes(bytesMax)
                .setMaxRecords(probing ? 1 : 0)
                .setHighWatermarkSeen(probing ? partition.fetchOffset : partition.highWatermarkSeen)
                .build();
    }

    /** The call was sent. */
    private synchronized CompletableFuture<FetchResponse> began(CompletableFuture<FetchResponse> sent) {
        answer = sent;
        if (interrupted) {
            sent.cancel(false);
        }
        return sent;
    }

    /** Calls it off; what it brings all the same is not used. Answers the partitions that took part to the end. */
    List<PartitionFetch> interrupt() {
        List<PartitionFetch> freed =
                partitions.stream().filter(partition -> partition.fetch == this).toList();
        freed.forEach(partition -> partition.fetch = null);
        synchronized (this) {
            interrupted = true;
            if (answer != null) {
                answer.cancel(false);
            }
        }
        return freed;
    }
}
