package io.gq.broker.metrics;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Bytes per topic. Requests only add to a field of their replica; a scrape groups the fields by topic. */
public final class TopicMeters {

    private final HostedPartitions hosted;
    private final TopicLabels labels = new TopicLabels();

    public TopicMeters(HostedPartitions hosted) {
        this.hosted = hosted;
    }

    public void register(BrokerMetrics metrics) {
        metrics.gauges(
                "gq_topic_stored_bytes",
                "Bytes of record batches stored on this broker, by topic",
                () -> byTopic(HostedPartition::bytes));
        metrics.counters(
                "gq_topic_produce_bytes",
                "Bytes of record batches acknowledged to producers, by topic",
                () -> byTopic(replica -> replica.traffic().takeProducedBytes()));
        metrics.counters(
                "gq_topic_fetch_bytes",
                "Bytes of record batches fetched by consumers, by topic; excludes queue deliveries",
                () -> byTopic(replica -> replica.traffic().takeFetchedBytes()));
    }

    private List<BrokerMetrics.Labelled> byTopic(ToLongFunction<HostedPartition> value) {
        return labels.series(hosted.all().stream()
                .collect(Collectors.groupingBy(replica -> replica.name().topic(), Collectors.summingLong(value))));
    }
}
