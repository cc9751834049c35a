package io.gq.broker.groups;

import io.gq.broker.metrics.BrokerMetrics;
import io.gq.coordinator.GroupMetrics;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** What consumer groups are behind, and what it costs them when consumers come and go. */
public final class GroupMeters implements GroupMetrics {

    private static final int PARTITIONS_SHOWN_MAX = 10_000;

    private final LongConsumer rebalances;
    private final LongConsumer moved;
    private final LongConsumer unread;

    public GroupMeters(BrokerMetrics metrics) {
        rebalances = metrics.counter(
                "gq_group_rebalances", "Rebalances of the consumer groups coordinated by this broker", Map.of());
        moved = metrics.counter(
                "gq_group_partitions_moved", "Partitions reassigned to another consumer by a rebalance", Map.of());
        unread = metrics.timer(
                "gq_group_partition_unread", "Time a reassigned partition had no active consumer", Map.of());
    }

    /** @param lags of the groups coordinated here */
    public static void register(BrokerMetrics metrics, Supplier<List<GroupLag>> lags) {
        metrics.gauges(
                "gq_group_lag_records",
                "Consumer lag in records after the committed offset, for up to"
                        + " 10,000 partitions of the groups coordinated by this broker",
                () -> lags.get().stream()
                        .limit(PARTITIONS_SHOWN_MAX)
                        .map(lag -> new BrokerMetrics.Labelled(
                                Map.of(
                                        "group",
                                        lag.group(),
                                        "topic",
                                        lag.topic(),
                                        "partition",
                                        Integer.toString(lag.partition())),
                                lag.records()))
                        .toList());
    }

    @Override
    public void rebalanced(int partitionsMoved) {
        rebalances.accept(1);
        moved.accept(partitionsMoved);
    }

    @Override
    public void readAgain(long unreadNanos) {
        unread.accept(unreadNanos);
    }
}
