package io.gq.gateway.records;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.Compression;
import io.gq.core.record.InvalidRecordsException;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Writes many records through their partitions' leaders, in as few batches as fit. Keeps their order within each partition. */
public final class BulkWriter {

    private record Append(String topic, int partition, ByteBuffer batch) {}

    /** @param indexes of the batch's records in the request */
    private record Part(Append append, List<Integer> indexes) {}

    private final Cluster cluster;
    private final Call<Append, List<Integer>> append;

    public BulkWriter(Cluster cluster) {
        this.cluster = cluster;
        append = cluster.defineAppendPart(
                "records.append-all", Append.class, new TypeReference<>() {}, this::localAppend);
    }

    /** Returns the indexes of the records that deduplication already knew. Writes nothing if one of the records is too large, has an invalid header or lacks a required key. */
    public CompletableFuture<Set<Integer>> write(Principal principal, String name, List<RecordDraft> records) {
        TopicDescription topic = cluster.topic(principal, name);
        requireKeys(topic, records);
        Map<Integer, List<Integer>> byPartition = new TreeMap<>();
        int keyless = RecordWriter.anyPartition(cluster, topic);
        for (int i = 0; i < records.size(); i++) {
            byPartition
                    .computeIfAbsent(records.get(i).partitionIn(topic, keyless), partition -> new ArrayList<>())
                    .add(i);
        }
        int brokerMax = cluster.local().cluster().node(principal).batchBytesMax();
        int bytesMax = (int)
                Math.min(brokerMax, Long.parseLong(topic.config().getOrDefault("max_message_size", "" + brokerMax)));
        List<Deque<Part>> partitions = new ArrayList<>();
        byPartition.forEach((partition, indexes) -> partitions.add(pack(topic, partition, records, indexes, bytesMax)));
        Set<Integer> known = ConcurrentHashMap.newKeySet();
        return Async.map(
                        partitions,
                        parts -> Async.repeat(() -> {
                            Part part = parts.remove();
                            return cluster.atLeader(
                                            principal, name, part.append().partition(), append, part.append())
                                    .thenApply(found -> {
                                        found.forEach(index ->
                                                known.add(part.indexes().get(index)));
                                        return !parts.isEmpty();
                                    });
                        }))
                .thenApply(done -> known);
    }

    /** Each leader would reject only its own batch, after the others have stored theirs. */
    private static void requireKeys(TopicDescription topic, List<RecordDraft> records) {
        if (!topic.config().getOrDefault("cleanup_policy", "").contains("compact")) {
            return;
        }
        for (int i = 0; i < records.size(); i++) {
            if (records.get(i).key() == null) {
                throw Failures.inItem(
                        i,
                        new BrokerException(
                                ErrorCode.KEY_REQUIRED,
                                "Topic '" + topic.name() + "' is compacted, but the record has no key."));
            }
        }
    }

    private Deque<Part> pack(
            TopicDescription topic, int partition, List<RecordDraft> records, List<Integer> indexes, int bytesMax) {
        Compression compression = Compression.named(topic.config().getOrDefault("compression_type", ""))
                .orElse(Compression.NONE);
        long nowMs = cluster.backend().clock().millis();
        Deque<Part> parts = new ArrayDeque<>();
        for (int from = 0; from < indexes.size(); ) {
            RecordBatchBuilder builder = new RecordBatchBuilder(compression, RecordBatch.HEADER_BYTES);
            int to = from;
            // The other half is for the leader, which splits a batch that mixes delayed and immediate records.
            for (long bytes = 0; to < indexes.size(); to++) {
                RecordDraft record = records.get(indexes.get(to));
                bytes += RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
                if (to > from && bytes + 2L * RecordBatch.HEADER_BYTES * (to - from) > bytesMax / 2) {
                    break;
                }
                builder.append(nowMs, record.key(), record.value(), record.headers());
            }
            ByteBuffer batch = RecordDraft.limited("item " + indexes.get(from), builder.build(), bytesMax);
            List<Integer> included = indexes.subList(from, to);
            checkHeaders(batch, included);
            parts.add(new Part(new Append(topic.name(), partition, batch), included));
            from = to;
        }
        return parts;
    }

    private void checkHeaders(ByteBuffer batch, List<Integer> indexes) {
        if (!RecordBatch.at(batch, batch.position()).asks()) {
            return;
        }
        try {
            cluster.backend().headerCheck().accept(batch.duplicate());
        } catch (InvalidRecordsException e) {
            InvalidRecordsException.Fault fault = e.faults().get(0);
            // The caller does not know the record's number in the batch.
            String reason = fault.message().replaceFirst("^record \\d+, ", "");
            throw Failures.inItem(indexes.get(fault.index()), new BrokerException(e.code(), reason, e));
        }
    }

    private CompletableFuture<List<Integer>> localAppend(Principal principal, Append request) {
        return RecordWriter.produce(cluster, principal, request.topic(), request.partition(), request.batch())
                .thenApply(produced -> produced.known());
    }
}
