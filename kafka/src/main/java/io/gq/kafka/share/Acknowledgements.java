package io.gq.kafka.share;

import static io.gq.kafka.group.GroupFields.require;

import io.gq.core.service.Principal;
import io.gq.core.service.ShareGroupService;
import io.gq.core.service.ShareGroupService.Acknowledgement;
import io.gq.core.service.ShareGroupService.Partition;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The acknowledgements of one ShareFetch or ShareAcknowledge request. Not thread-safe. */
final class Acknowledgements {

    /** By wire id. Id 0 is a gap: an offset without a record, which is settled like an accepted one. */
    private static final List<Acknowledgement.Type> TYPES = List.of(
            Acknowledgement.Type.ACCEPT,
            Acknowledgement.Type.ACCEPT,
            Acknowledgement.Type.RELEASE,
            Acknowledgement.Type.REJECT,
            Acknowledgement.Type.RENEW);

    /** @param types one for the entire batch, or one for each offset */
    private record Batch(long first, long last, List<Byte> types) {}

    record Result(
            Partition partition, Errors error, @Nullable String message) {}

    private final Map<Partition, List<Batch>> batches = new LinkedHashMap<>();
    private final boolean renews;

    /** @param renews whether the request declared that it renews locks */
    Acknowledgements(boolean renews) {
        this.renews = renews;
    }

    void add(Partition partition, long first, long last, List<Byte> types) {
        batches.computeIfAbsent(partition, key -> new ArrayList<>()).add(new Batch(first, last, types));
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    /** Each partition succeeds or fails on its own. Closing the session then gives up the records that remain unacknowledged. */
    CompletableFuture<List<Result>> apply(
            ShareGroupService shares, Principal principal, ShareGroupService.Member member, int sessionEpoch) {
        CompletableFuture<List<Result>> applied = Futures.each(
                batches.keySet(),
                partition -> shares.acknowledge(principal, member, partition, ranges(partition))
                        .thenApply(done -> new Result(partition, Errors.NONE, null)),
                (partition, failure) ->
                        new Result(partition, KafkaErrors.ofPartition(failure), KafkaErrors.message(failure)));
        if (sessionEpoch != ShareSessions.CLOSE_EPOCH) {
            return applied;
        }
        // If abandoning fails, the locks expire at their usual time.
        return applied.thenCompose(results -> shares.abandon(principal, member).handle((done, failure) -> results));
    }

    List<Acknowledgement> ranges(Partition partition) {
        List<Acknowledgement> ranges = new ArrayList<>();
        long next = 0;
        for (Batch batch : batches.getOrDefault(partition, List.of())) {
            require(
                    next <= batch.first() && batch.first() <= batch.last() && batch.last() < Long.MAX_VALUE,
                    "Acknowledgement batches must be in offset order and must not overlap.");
            next = batch.last() + 1;
            List<Byte> types = batch.types();
            require(
                    types.size() == 1 || types.size() == next - batch.first(),
                    "An acknowledgement batch must have one type, or one for each offset.");
            int start = 0;
            for (int end = 1; end < types.size(); end++) {
                if (!types.get(end).equals(types.get(start))) {
                    ranges.add(new Acknowledgement(batch.first() + start, batch.first() + end, type(types.get(start))));
                    start = end;
                }
            }
            ranges.add(new Acknowledgement(batch.first() + start, next, type(types.get(start))));
        }
        return ranges;
    }

    private Acknowledgement.Type type(byte id) {
        require(id >= 0 && id < TYPES.size(), "acknowledgement type: " + id + " (expected: 0 to 4)");
        require(
                renews || TYPES.get(id) != Acknowledgement.Type.RENEW,
                "A request that renews locks must set IsRenewAck.");
        return TYPES.get(id);
    }
}
