package io.gq.client.consumer;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.FetchService.At;
import io.gq.core.service.Isolation;
import io.gq.core.service.ReadLevel;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Answers a consumer's queries for positions and offsets. Each wait is limited by {@link ConsumerConfig#blockMax}. */
record PartitionOffsets(ClientRuntime runtime, ConsumerConfig config, Isolation isolation, Fetcher fetcher) {

    long position(TopicPartition partition) {
        long known = -1;
        try {
            known = fetcher.awaitPosition(partition, config.blockMax().toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (known < 0) {
            throw new GqException(
                    ErrorCode.TIMEOUT,
                    "could not determine the position of " + partition + " within " + config.blockMax());
        }
        return known;
    }

    Map<TopicPartition, Long> positions() {
        Map<TopicPartition, Long> positions = new HashMap<>();
        for (TopicPartition partition : fetcher.assignment()) {
            long position = fetcher.knownPosition(partition);
            if (position >= 0) {
                positions.put(partition, position);
            }
        }
        return positions;
    }

    /**
     * Rejects an offset beyond the end of its partition, because the group would skip the records written below it
     * later. The end is looked up only if the offset exceeds the last fetched high watermark.
     */
    void requireWritten(Map<TopicPartition, Long> offsets) {
        Set<TopicPartition> beyond = new HashSet<>(offsets.keySet());
        beyond.retainAll(fetcher.assignment());
        beyond.removeIf(tp -> offsets.getOrDefault(tp, 0L) <= fetcher.highWatermark(tp));
        find(beyond, new At.Latest(), ReadLevel.LINEARIZABLE, Isolation.READ_UNCOMMITTED)
                .forEach((tp, end) -> Errors.checkWritten(tp, offsets.getOrDefault(tp, 0L), end));
    }

    Map<TopicPartition, FoundOffset> forTimes(Map<TopicPartition, Long> timestampsMs) {
        Map<TopicPartition, At> wanted = new HashMap<>();
        timestampsMs.forEach((tp, ms) -> wanted.put(tp, new At.Timestamp(ms)));
        return OffsetLookup.find(runtime, wanted, config.level(), isolation, config.blockMax());
    }

    Map<TopicPartition, Long> find(Collection<TopicPartition> partitions, At at, ReadLevel level) {
        return find(partitions, at, level, isolation);
    }

    private Map<TopicPartition, Long> find(
            Collection<TopicPartition> partitions, At at, ReadLevel level, Isolation visible) {
        Map<TopicPartition, At> wanted = new HashMap<>();
        partitions.forEach(tp -> wanted.put(tp, at));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        OffsetLookup.find(runtime, wanted, level, visible, config.blockMax())
                .forEach((tp, found) -> offsets.put(tp, found.offset()));
        return offsets;
    }
}
