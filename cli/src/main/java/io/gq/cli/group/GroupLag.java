package io.gq.cli.group;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.Isolation;
import io.gq.core.service.ReadLevel;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How far a group is behind.
 *
 * @param records not read yet, or passed by retention
 * @param age of the first record that was not read yet; zero if there is none, and null if it is evicted and cannot be read
 */
record GroupLag(long end, long records, @Nullable Duration age) {

    private static final Duration LOOK = Duration.ofSeconds(3);

    /**
     * @param offsets committed
     * @param nowMs since 1970
     */
    static Map<TopicPartition, GroupLag> of(GqClient client, Map<TopicPartition, Long> offsets, long nowMs) {
        Map<TopicPartition, GroupLag> lags = new HashMap<>();
        try (Consumer consumer = client.consumer()
                .isolation(Isolation.READ_UNCOMMITTED)
                .pollRecordsMax(1)
                .build()) {
            Map<TopicPartition, Long> ends = consumer.endOffsets(offsets.keySet(), ReadLevel.LINEARIZABLE);
            Set<TopicPartition> behind = new HashSet<>();
            ends.forEach((tp, end) -> {
                long records = Math.max(0, end - offsets.getOrDefault(tp, end));
                lags.put(tp, new GroupLag(end, records, Duration.ZERO));
                if (records > 0) {
                    behind.add(tp);
                }
            });
            long deadline = System.nanoTime() + LOOK.toNanos();
            boolean unreadable = false;
            while (!behind.isEmpty() && System.nanoTime() - deadline < 0) {
                consumer.assign(behind);
                behind.forEach(tp -> consumer.seek(tp, offsets.get(tp)));
                Optional<List<ConsumedRecord>> firsts = firstRecords(consumer);
                unreadable |= firsts.isEmpty();
                for (ConsumedRecord first : firsts.orElse(List.of())) {
                    GroupLag lag = lags.get(first.topicPartition());
                    lags.put(
                            first.topicPartition(),
                            new GroupLag(
                                    lag.end(),
                                    lag.records(),
                                    Duration.ofMillis(Math.max(0, nowMs - first.timestampMs()))));
                    behind.remove(first.topicPartition());
                }
            }
            if (unreadable) {
                behind.forEach(
                        tp -> lags.computeIfPresent(tp, (key, lag) -> new GroupLag(lag.end(), lag.records(), null)));
            }
        }
        return lags;
    }

    /** An operator needs the offsets of a group that is stuck at a missing object. */
    private static Optional<List<ConsumedRecord>> firstRecords(Consumer consumer) {
        try {
            return Optional.of(consumer.poll(LOOK));
        } catch (GqException e) {
            if (e.code() != ErrorCode.STORAGE_ERROR) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
