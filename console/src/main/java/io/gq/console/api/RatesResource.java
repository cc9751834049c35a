package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Routes;
import io.gq.core.service.OperationsService;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Adds up the brokers' recent rates. */
final class RatesResource {

    private static final long INTERVAL_MS = OperationsService.SAMPLE_INTERVAL.toMillis();

    record Sample(
            long timeMs,
            double produceBytesPerS,
            double produceBatchesPerS,
            double fetchBytesPerS,
            double queueDeliveriesPerS,
            double rejectedPerS) {

        Sample plus(Sample other) {
            return new Sample(
                    timeMs,
                    produceBytesPerS + other.produceBytesPerS,
                    produceBatchesPerS + other.produceBatchesPerS,
                    fetchBytesPerS + other.fetchBytesPerS,
                    queueDeliveriesPerS + other.queueDeliveriesPerS,
                    rejectedPerS + other.rejectedPerS);
        }
    }

    record Rates(long intervalMs, List<Sample> samples, List<Integer> unavailableBrokers) {}

    private final Cluster cluster;
    private final Call<Long, List<Sample>> samples;

    RatesResource(Cluster cluster) {
        this.cluster = cluster;
        samples = cluster.defineRead("broker.rates", Long.class, new TypeReference<>() {}, this::localSamples);
    }

    void register(Routes routes) {
        routes.get("/rates", request -> between(request.principal(), 0, latestMs()));
    }

    /** The time of the newest sample that every broker has had time to take. */
    long latestMs() {
        return (cluster.backend().clock().millis() - INTERVAL_MS / 2) / INTERVAL_MS * INTERVAL_MS;
    }

    /** Both times are inclusive. */
    CompletableFuture<Rates> between(Principal principal, long firstMs, long lastMs) {
        return cluster.gather(principal, samples, firstMs).thenApply(gathered -> {
            Map<Long, Sample> sums = new TreeMap<>();
            gathered.results().values().stream()
                    .flatMap(List::stream)
                    .filter(sample -> sample.timeMs() <= lastMs)
                    .forEach(sample -> sums.merge(sample.timeMs(), sample, Sample::plus));
            return new Rates(INTERVAL_MS, List.copyOf(sums.values()), gathered.unavailable());
        });
    }

    private CompletableFuture<List<Sample>> localSamples(Principal principal, long firstMs) {
        return completedFuture(cluster.backend().operations().rates(principal).stream()
                .filter(rates -> rates.timeMs() >= firstMs)
                .map(rates -> new Sample(
                        rates.timeMs(),
                        rates.produceBytes(),
                        rates.produceBatches(),
                        rates.fetchBytes(),
                        rates.queueDeliveries(),
                        rates.rejected()))
                .toList());
    }
}
