package io.gq.console.api;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.service.Identity;
import io.gq.core.service.TransactionService;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lists the transactions in progress, and aborts them. */
final class TransactionsResource {

    record Partition(String topic, int partition) {}

    /** @param currentId identifies this transaction among those of its id; null from a broker before 0.5.0 */
    record Transaction(
            String id,
            @Nullable String currentId,
            String state,
            long startedMs,
            long timeoutMs,
            List<Partition> partitions,
            List<String> groups) {}

    private record Aborted(boolean aborted) {}

    private final Coordinators coordinators;
    private final Call<Coordinators.Shards, List<Transaction>> list;
    private final Call<String, Boolean> abort;

    TransactionsResource(Cluster cluster, Coordinators coordinators) {
        this.coordinators = coordinators;
        list = cluster.defineRead(
                "transactions.list",
                Coordinators.Shards.class,
                new TypeReference<>() {},
                (principal, shards) -> cluster.local()
                        .transactions()
                        .list(principal, Coordinators.numbers(shards))
                        .thenApply(all -> all.stream()
                                .filter(each -> each.startTimeMs() >= 0)
                                .map(TransactionsResource::view)
                                .toList()));
        abort = cluster.defineWrite(
                "transactions.abort",
                String.class,
                new TypeReference<>() {},
                (principal, id) -> cluster.local().transactions().abort(principal, id));
    }

    void register(Routes routes) {
        routes.get(
                "/transactions",
                request -> coordinators.gather(request, list, Transaction::id),
                "limit",
                "after",
                "q",
                "sort");
        routes.change("POST", "/transactions/{transaction}/abort", this::abort, Request.EXPECTED_ID);
    }

    private CompletableFuture<?> abort(Request request) {
        String id = request.path("transaction");
        return coordinators
                .call(request.expecting(Identity.Kind.TRANSACTION, id), id, abort, id)
                .thenApply(Aborted::new);
    }

    private static Transaction view(TransactionService.Description transaction) {
        return new Transaction(
                transaction.producer().transactionalId(),
                transaction.identity().id(),
                transaction.state().name().toLowerCase(Locale.ROOT),
                transaction.startTimeMs(),
                transaction.timeout().toMillis(),
                transaction.partitions().stream()
                        .map(partition -> new Partition(partition.topic(), partition.partition()))
                        .toList(),
                transaction.groups());
    }
}
