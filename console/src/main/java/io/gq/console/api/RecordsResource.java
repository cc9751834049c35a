package io.gq.console.api;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordFilter;
import io.gq.core.service.TopicDescription;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.records.Bytes;
import io.gq.gateway.records.RecordWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Browses, reads and writes records. */
record RecordsResource(Cluster cluster, Logs logs, RecordScanner scanner, RecordWriter writer) {

    private static final long NUMBER_MAX = Long.MAX_VALUE - 1;
    private static final int TAIL_LIMIT = 200;

    private record Produced(int partition, long offset) {}

    void register(Routes routes) {
        routes.get(
                "/topics/{topic}/records",
                this::search,
                "limit",
                "after",
                "order",
                "partition",
                "offset",
                "timestamp_ms",
                "key",
                "q");
        routes.data("/topics/{topic}/records", this::produce);
        routes.get("/topics/{topic}/partitions/{partition}/records/{offset}", this::get);
    }

    private CompletableFuture<?> search(Request request) {
        long offset = request.number("offset", -1, NUMBER_MAX);
        long timestampMs = request.number("timestamp_ms", -1, NUMBER_MAX);
        Inputs.check(offset < 0 || timestampMs < 0, "Send either offset or timestamp_ms, not both.");
        String order = request.choice("order", "newest", "oldest");
        boolean backward = order.isEmpty() ? offset < 0 && timestampMs < 0 : order.equals("newest");
        return newSearch(
                        request,
                        request.path("topic"),
                        new RecordSearch.Query(
                                backward,
                                partition(request),
                                offset,
                                timestampMs,
                                request.query("after"),
                                filter(request),
                                request.limit()))
                .run();
    }

    /** A search that continues at a cursor, or starts at the end of the topic. */
    RecordSearch tail(Request request, String topic, @Nullable String cursor) {
        return newSearch(
                request,
                topic,
                new RecordSearch.Query(false, partition(request), NUMBER_MAX, -1, cursor, filter(request), TAIL_LIMIT));
    }

    private RecordSearch newSearch(Request request, String topic, RecordSearch.Query query) {
        return new RecordSearch(
                cluster, logs, scanner, request.principal(), cluster.topic(request.principal(), topic), query);
    }

    private static int partition(Request request) {
        return (int) request.number("partition", -1, Integer.MAX_VALUE);
    }

    private static RecordFilter filter(Request request) {
        return new RecordFilter(request.query("key"), request.query("q", ""));
    }

    private CompletableFuture<?> produce(Request request) {
        return writer.write(
                        request.principal(),
                        request.path("topic"),
                        request.body(NewRecord.class).draft())
                .thenApply(written -> new Response(201, new Produced(written.partition(), written.offset())));
    }

    private CompletableFuture<?> get(Request request) {
        TopicDescription topic = cluster.topic(request.principal(), request.path("topic"));
        int partition = Cluster.partition(topic, request.partition()).partition();
        long offset = request.offset();
        return logs.of(request.principal(), List.of(topic.name())).thenCompose(found -> {
            Logs.Log log = found.get(new TopicPartition(topic.name(), partition));
            if (log == null) {
                throw Cluster.noLeader(topic.name(), partition);
            }
            String missing = offset >= log.readableEnd() && offset < log.end()
                    ? "Offset " + offset + " is not readable until the open transaction at offset " + log.readableEnd()
                            + " ends."
                    : "There is no record at offset " + offset + ". The partition starts at " + log.start()
                            + " and ends before " + log.end()
                            + "; a delayed record gets a new offset when it is delivered.";
            return scanner.first(
                            request.principal(), log, offset, offset + 1, Bytes.complete(cluster, request.principal()))
                    .thenApply(record ->
                            record.orElseThrow(() -> new BrokerException(ErrorCode.UNKNOWN_RESOURCE, missing)));
        });
    }
}
