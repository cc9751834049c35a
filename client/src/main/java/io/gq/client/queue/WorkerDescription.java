package io.gq.client.queue;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A worker that holds leases on a queue or has recently requested records.
 *
 * @param leased the number of records that it holds
 * @param waiting whether it has a request for records in progress
 * @param sinceLastRequest empty if the brokers know the worker only by its leases
 * @param types the job types that it handles, or empty for all
 */
public record WorkerDescription(
        String name,
        long leased,
        boolean waiting,
        Optional<Duration> sinceLastRequest,
        List<String> tags,
        List<String> types) {

    public WorkerDescription {
        tags = List.copyOf(tags);
        types = List.copyOf(types);
    }

    /** Combines what two brokers know about the same worker. */
    WorkerDescription merge(WorkerDescription other) {
        return new WorkerDescription(
                name,
                leased + other.leased,
                waiting || other.waiting,
                Stream.concat(sinceLastRequest.stream(), other.sinceLastRequest.stream())
                        .min(Comparator.naturalOrder()),
                tags.isEmpty() ? other.tags : tags,
                types.isEmpty() ? other.types : types);
    }
}
