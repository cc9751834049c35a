package io.gq.console.api;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.record.BrokerHeaders;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.records.BulkWriter;
import io.gq.gateway.records.RecordDraft;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Writes many records in one request. */
record ProduceResource(Cluster cluster, BulkWriter bulk) {

    private static final int ITEMS_MAX = 1_000;

    private record NewRecords(@Nullable List<NewRecord> items) {}

    private record Written(int written, List<Integer> duplicates) {}

    void register(Routes routes) {
        routes.data("/topics/{topic}/produce", this::produce);
    }

    private CompletableFuture<?> produce(Request request) {
        List<NewRecord> items =
                Inputs.required("items", request.body(NewRecords.class).items());
        Inputs.range("number of items", items.size(), 1, ITEMS_MAX);
        List<RecordDraft> records = new ArrayList<>();
        for (NewRecord item : items) {
            try {
                RecordDraft record = item.draft();
                var unused = Failures.parsed(() -> BrokerHeaders.of(record.headers()));
                records.add(record);
            } catch (BrokerException e) {
                throw Failures.inItem(records.size(), e);
            }
        }
        return bulk.write(request.principal(), request.path("topic"), records)
                .thenApply(known -> new Written(
                        records.size() - known.size(), known.stream().sorted().toList()));
    }
}
