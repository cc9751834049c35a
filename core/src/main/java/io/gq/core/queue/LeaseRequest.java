package io.gq.core.queue;

import java.util.Set;

/**
 * A worker's request for records.
 *
 * @param worker a name that is unique among the queue's workers
 * @param call the number by which {@link Settlement.Kind#UNRECEIVED} refers to this request; 0 for none
 * @param bytesMax the limit for the returned batches; the first is returned whatever its size
 * @param tags the worker's tags; it receives no record that requires others
 * @param types the job types that the worker handles, with "" for jobs without a type; if empty, it handles all
 * @param confirmsStart whether the worker sends {@link Settlement.Kind#START} before it processes a suspect. The expiry of a suspect's
 *     lease then counts as a failed attempt only after that confirmation
 */
public record LeaseRequest(
        String worker,
        long call,
        int recordsMax,
        int bytesMax,
        Set<String> tags,
        Set<String> types,
        boolean confirmsStart) {

    public LeaseRequest {
        tags = Set.copyOf(tags);
        types = Set.copyOf(types);
    }

    public LeaseRequest withRecordsMax(int records) {
        return new LeaseRequest(worker, call, records, bytesMax, tags, types, confirmsStart);
    }
}
