package io.gq.broker.schedules;

import io.gq.broker.metrics.PartitionMeters;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.core.service.ScheduleService;

/** Wires the service for delayed and recurring records. */
public final class NodeSchedules {

    private NodeSchedules() {}

    public static Wired<ScheduleService> wire(FeatureContext node) {
        NodeState state = node.state();
        node.runtime()
                .metrics()
                .gauges(
                        "gq_delayed_records",
                        "Delayed records that are not yet delivered, in partitions led by this broker",
                        () -> PartitionMeters.delayed(state.hosted()));
        return Wired.of(service(node), service(node.dryRun()), SchedulesEndpoint::new);
    }

    private static ScheduleService service(FeatureContext node) {
        NodeState state = node.state();
        return new AuthorizedSchedules(
                node.permissions(),
                new PartitionScheduleService(
                        node.router(),
                        node.hosted(),
                        node.room(),
                        state.tenants(),
                        node.runtime().threads().reads(),
                        node.runtime().scheduler()));
    }
}
