package io.gq.kafka.fetch;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.service.FetchService.FetchQuery;
import io.gq.core.service.FetchService.Fetched;
import io.gq.core.service.FetchService.PartitionQuery;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Continues the reads of one fetch that found only batches which {@link ReadFilter} omits, so that the client advances with a real batch
 * instead of a marker. It reads one partition at a time, and starts on no further partition after {@link #READS_MAX} reads.
 */
final class GapReader {
    static final int READS_MAX = 64;
    static final int READ_BYTES = 1 << 20;

    private final FetchQuery query;
    private final Function<FetchQuery, CompletableFuture<List<Fetched>>> service;
    private final List<Fetched> results;
    private int reads;

    private GapReader(
            FetchQuery query, List<Fetched> fetched, Function<FetchQuery, CompletableFuture<List<Fetched>>> service) {
        this.query = query;
        this.service = service;
        this.results = new ArrayList<>(fetched);
    }

    /** Returns the last read of each partition, which may exceed the query's limits. */
    static CompletableFuture<List<Fetched>> readPast(
            FetchQuery query, List<Fetched> fetched, Function<FetchQuery, CompletableFuture<List<Fetched>>> service) {
        return new GapReader(query, fetched, service).continueFrom(0);
    }

    private CompletableFuture<List<Fetched>> continueFrom(int first) {
        for (int i = first; i < results.size(); i++) {
            if (!isInGap(results.get(i))) {
                continue;
            }
            if (reads < READS_MAX) {
                int next = i + 1;
                return read(i, READS_MAX).thenCompose(done -> continueFrom(next));
            }
            postpone(i);
        }
        return completedFuture(results);
    }

    private CompletableFuture<Void> read(int index, int readsLeft) {
        Fetched last = results.get(index);
        if (readsLeft == 0 || !isInGap(last)) {
            return completedFuture(null);
        }
        reads++;
        PartitionQuery asked = query.partitions().get(index);
        PartitionQuery rest = new PartitionQuery(asked.topic(), asked.partition(), last.nextOffset(), READ_BYTES, 0, 0);
        // On the heap, because the request's loan would hold every discarded read until the response is sent.
        return service.apply(new FetchQuery(
                        List.of(rest),
                        Duration.ZERO,
                        0,
                        READ_BYTES,
                        query.level(),
                        query.isolation(),
                        query.locality()))
                .thenCompose(fetched -> {
                    // The client's next fetch reports an error at its own offset.
                    if (!fetched.get(0).batches().hasRemaining()) {
                        return completedFuture(null);
                    }
                    results.set(index, fetched.get(0));
                    return read(index, readsLeft - 1);
                });
    }

    /** An earlier partition advances in this response, so the client does not repeat the same request. */
    private void postpone(int index) {
        Fetched gap = results.get(index);
        results.set(
                index,
                new Fetched(
                        ByteBuffer.allocate(0),
                        gap.highWatermark(),
                        gap.lastStableOffset(),
                        gap.logStartOffset(),
                        query.partitions().get(index).offset(),
                        null));
    }

    private boolean isInGap(Fetched fetched) {
        return fetched.batches().hasRemaining()
                && fetched.nextOffset() < fetched.endOffset(query.isolation())
                && ReadFilter.omitsAll(fetched.batches());
    }
}
