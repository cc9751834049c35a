package io.gq.broker.tiering;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metrics.BrokerMetrics;
import io.gq.broker.metrics.TopicLabels;
import io.gq.partition.machine.PartitionStateMachine;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The state of the tiered partitions that a broker leads, so that a sum over all brokers counts each once. */
public final class TierGauges {

    private final HostedPartitions hosted;
    private final TopicLabels labels = new TopicLabels();

    public TierGauges(HostedPartitions hosted) {
        this.hosted = hosted;
    }

    public void register(BrokerMetrics metrics) {
        metrics.gauges(
                "gq_tier_remote_bytes",
                "Bytes in the object store of the partitions that this broker leads, by topic",
                () -> byTopic(replica -> replica.view().tierStatus().remoteBytes()));
        metrics.gauges(
                "gq_tier_upload_lag_bytes",
                "Bytes not uploaded yet of the tiered partitions that this broker leads, by topic",
                () -> byTopic(replica ->
                        replica.uploads() ? replica.view().tierStatus().pendingBytes() : 0));
        metrics.gauge(
                "gq_tier_failing_partitions",
                "Partitions led by this broker that cannot upload to or delete from the object store",
                Map.of(),
                () -> hosted.all().stream()
                        .filter(replica -> !replica.tieringFailure().isEmpty())
                        .count());
    }

    private List<BrokerMetrics.Labelled> byTopic(ToLongFunction<HostedPartition> value) {
        return labels.series(hosted.all().stream()
                .filter(replica -> replica.leaderTerm() != PartitionStateMachine.NOT_LEADING)
                .filter(replica ->
                        replica.uploads() || replica.tiers().catalogue().remoteBytes() > 0)
                .collect(Collectors.groupingBy(replica -> replica.name().topic(), Collectors.summingLong(value))));
    }
}
