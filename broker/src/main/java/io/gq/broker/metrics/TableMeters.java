package io.gq.broker.metrics;

import io.gq.partition.table.TableMemory;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** The meters of the memory budget for the partitions' tables. */
public final class TableMeters {

    private TableMeters() {}

    public static Runnable cacheMisses(BrokerMetrics metrics) {
        LongConsumer misses =
                metrics.counter("gq_table_cache_misses", "Table reads that went to the state store", Map.of());
        return () -> misses.accept(1);
    }

    public static void register(BrokerMetrics metrics, long budgetBytes, TableMemory heap, LongSupplier storeBytes) {
        metrics.gauge("gq_table_memory_budget_bytes", "Memory budget for all tables of this broker", Map.of(), () ->
                (double) budgetBytes);
        Map<String, LongSupplier> uses = Map.of(
                "changes",
                heap::changedBytes,
                "cache",
                heap::cachedBytes,
                "snapshots",
                heap::frozenBytes,
                "store",
                storeBytes);
        uses.forEach((use, bytes) ->
                metrics.gauge("gq_table_memory_bytes", "Memory used by tables", Map.of("use", use), bytes::getAsLong));
        metrics.gauge(
                "gq_table_replay_writes",
                "Table writes that would be replayed after a crash",
                Map.of(),
                heap::unsavedWrites);
    }
}
