package io.gq.broker.half;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metrics.BrokerMetrics;
import io.gq.broker.metrics.BrokerMetrics.Labelled;
import io.gq.partition.leader.half.UndecidedMessages;
import io.gq.partition.machine.PartitionStateMachine;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.ToDoubleFunction;

/** The gauges of undecided half messages. A topic has them only while it has such messages. */
final class HalfMessageMeters {

    private HalfMessageMeters() {}

    public static void register(BrokerMetrics metrics, HostedPartitions hosted, InstantSource clock) {
        metrics.gauges(
                "gq_half_messages_pending",
                "Half messages that wait for a decision and are still checked, in partitions led by this broker",
                () -> byTopic(hosted, messages -> messages.counts().pending(), Double::sum));
        metrics.gauges(
                "gq_half_messages_dead",
                "Half messages that used up their checks and wait for an operator, in partitions led by this broker",
                () -> byTopic(hosted, messages -> messages.counts().dead(), Double::sum));
        metrics.gauges(
                "gq_half_messages_oldest_age_seconds",
                "Age of the oldest undecided half message, in partitions led by this broker",
                () -> byTopic(hosted, messages -> ageSeconds(messages, clock.millis()), Math::max));
    }

    private static double ageSeconds(UndecidedMessages messages, long nowMs) {
        return Math.max(0, nowMs - messages.oldestMs().orElse(nowMs)) / 1000.0;
    }

    private static List<Labelled> byTopic(
            HostedPartitions hosted, ToDoubleFunction<UndecidedMessages> value, BinaryOperator<Double> merge) {
        Map<String, Double> topics = new TreeMap<>();
        for (HostedPartition partition : hosted.all()) {
            UndecidedMessages messages = partition.halfMessages().undecided();
            if (partition.leaderTerm() != PartitionStateMachine.NOT_LEADING
                    && messages.counts().pending() + messages.counts().dead() > 0) {
                topics.merge(partition.name().topic(), value.applyAsDouble(messages), merge);
            }
        }
        return topics.entrySet().stream()
                .map(topic -> new Labelled(Map.of("topic", topic.getKey()), topic.getValue()))
                .toList();
    }
}
