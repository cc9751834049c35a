package io.gq.broker.scaling;

import io.gq.broker.metrics.BrokerMetrics;
import io.gq.broker.metrics.BrokerMetrics.Labelled;
import io.gq.core.service.ScalingService.Member;
import io.gq.core.service.ScalingService.State;
import io.gq.core.service.ScalingService.Status;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** Gauges of drains and rebalancing. Every broker reports all brokers, because one that is being removed may be down. */
final class ScalingMeters {

    private ScalingMeters() {}

    public static void register(BrokerMetrics metrics, Supplier<Status> status) {
        metrics.gauges(
                "gq_broker_draining",
                "1 if the broker is draining, drained or being removed",
                () -> byBroker(status.get(), member -> member.state() == State.ACTIVE ? 0 : 1));
        metrics.gauges(
                "gq_drain_replicas_remaining",
                "Replicas that have yet to leave a draining broker",
                () -> byBroker(status.get(), member -> member.state() == State.ACTIVE ? 0 : member.replicas()));
        metrics.gauges(
                "gq_drain_blocked",
                "1 if the broker's drain cannot finish at present",
                () -> byBroker(status.get(), member -> member.blocked().isEmpty() ? 0 : 1));
        metrics.gauges(
                "gq_rebalance_active",
                "1 while replicas are being rebalanced",
                () -> List.of(new Labelled(Map.of(), status.get().rebalancing() ? 1 : 0)));
    }

    private static List<Labelled> byBroker(Status status, ToIntFunction<Member> value) {
        return status.brokers().stream()
                .map(member -> new Labelled(Map.of("broker", member.node().toString()), value.applyAsInt(member)))
                .toList();
    }
}
