package io.gq.broker.schedules;

import io.gq.broker.grpc.DryRunMethods;
import io.gq.broker.metrics.PartitionMeters;
import io.gq.broker.node.FeatureContext;
import io.gq.broker.node.NodeState;
import io.gq.broker.node.Wired;
import io.gq.broker.service.DryRunService;
import io.gq.core.service.ScheduleService;
import io.gq.proto.v1.SchedulesGrpc;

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
        ScheduleService service = service(node);
        return Wired.of(
                service,
                new SchedulesEndpoint(service),
                DryRunMethods.of(
                        new SchedulesEndpoint(DryRunService.of(
                                ScheduleService.class,
                                service(node.dryRun()),
                                "put",
                                "control",
                                "delete",
                                "cancel",
                                "cancelByKey",
                                "deliverNow")),
                        SchedulesGrpc.getPutMethod(),
                        SchedulesGrpc.getControlMethod(),
                        SchedulesGrpc.getDeleteMethod(),
                        SchedulesGrpc.getCancelMethod(),
                        SchedulesGrpc.getCancelByKeyMethod(),
                        SchedulesGrpc.getDeliverNowMethod()));
    }

    private static ScheduleService service(FeatureContext node) {
        NodeState state = node.state();
        return new AuthorizedSchedules(
                node.permissions(),
                new PartitionScheduleService(
                        node.router(),
                        state.hosted(),
                        node.room(),
                        state.tenants(),
                        node.runtime().threads().reads(),
                        node.runtime().scheduler(),
                        node.mode()));
    }
}
