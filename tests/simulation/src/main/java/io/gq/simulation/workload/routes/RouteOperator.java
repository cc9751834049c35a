package io.gq.simulation.workload.routes;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.proto.v1.AlterRouteRequest;
import io.gq.proto.v1.CreateRouteRequest;
import io.gq.proto.v1.DeleteRouteRequest;
import io.gq.proto.v1.ListRoutesRequest;
import io.gq.proto.v1.PreviewRouteRequest;
import io.gq.proto.v1.RouteReport;
import io.gq.proto.v1.RoutedSample;
import io.gq.proto.v1.RoutesGrpc;
import io.gq.proto.v1.SetRoutePausedRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Creates, pauses and resumes the route, and alters its rules once. It knows which rules may apply to a record. */
final class RouteOperator implements Runnable {

    private static final String ROUTE = "route";

    private final Stage stage;
    private final Rules first;
    private final Rules second;
    private long alterInvokeNs = Long.MAX_VALUE;
    private long alterCompleteNs = Long.MAX_VALUE;

    RouteOperator(Stage stage) {
        this.stage = stage;
        this.first = Rules.draw(stage.random());
        this.second = Rules.draw(stage.random());
    }

    void create(Router router) {
        CreateRouteRequest request = CreateRouteRequest.newBuilder()
                .setName(ROUTE)
                .setSpec(first.spec())
                .setFromStart(stage.random().nextBoolean())
                .build();
        stage.note("routes: create with " + first);
        try {
            router.atAny(RoutesGrpc.getCreateMethod(), request);
        } catch (CallFailure e) {
            require(e.is(ErrorCode.ROUTE_EXISTS) && e.outcomeUnknown(), "The route could not be created: %s", e);
        }
    }

    @Override
    public void run() {
        Router router = new Router(stage);
        while (stage.running()) {
            stage.think(Duration.ofSeconds(6));
            try {
                switch (stage.random().nextInt(6)) {
                    case 0 -> alter(router);
                    case 1 -> setPaused(router, true);
                    case 2 -> report(router);
                    default -> setPaused(router, false);
                }
            } catch (CallFailure e) {
                e.expect();
            }
        }
    }

    private void alter(Router router) {
        if (alterCompleteNs == Long.MAX_VALUE) {
            alterInvokeNs = Math.min(alterInvokeNs, stage.nanoTime());
            stage.note("routes: alter to " + second);
            router.atAny(
                    RoutesGrpc.getAlterMethod(),
                    AlterRouteRequest.newBuilder()
                            .setName(ROUTE)
                            .setSpec(second.spec())
                            .build());
            alterCompleteNs = stage.nanoTime();
            stage.note("routes: altered");
            stage.reached("route: rules altered");
        }
    }

    void setPaused(Router router, boolean paused) {
        stage.note(paused ? "routes: pause" : "routes: resume");
        router.atAny(
                RoutesGrpc.getSetPausedMethod(),
                SetRoutePausedRequest.newBuilder()
                        .setName(ROUTE)
                        .setPaused(paused)
                        .build());
    }

    RouteReport report(Router router) {
        RouteReport report = router.atAny(
                        RoutesGrpc.getListMethod(),
                        ListRoutesRequest.newBuilder().setName(ROUTE).build())
                .getRoutes(0);
        if (report.getState().equals("STALLED")) {
            stage.reached("route: stalled");
        }
        return report;
    }

    /** The rules that may apply to a record that was appended within this time, oldest first. */
    List<Rules> rulesBetween(long invokeNs, long completeNs) {
        if (alterInvokeNs == Long.MAX_VALUE || completeNs < alterInvokeNs) {
            return List.of(first);
        }
        return invokeNs > alterCompleteNs ? List.of(second) : List.of(first, second);
    }

    /** Checks that a dry run agrees with the model of the rules. */
    void checkPreview(Router router, List<Log> source) {
        PreviewRouteRequest request = PreviewRouteRequest.newBuilder()
                .setSpec(second.spec())
                .setRecordsMax(10)
                .build();
        List<RoutedSample> samples =
                router.atAny(RoutesGrpc.getPreviewMethod(), request).getRecordsList();
        require(!samples.isEmpty(), "The preview of the route has no records.");
        for (RoutedSample sample : samples) {
            StoredRecord record = source.get(sample.getPartition()).records().stream()
                    .filter(one -> one.offset() == sample.getOffset())
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("The preview has a record that is not committed: " + sample));
            Set<String> expected = second.targets(record);
            boolean dead = expected.remove(Rules.DEAD);
            require(
                    dead ? !sample.getRejection().isEmpty() : expected.equals(new TreeSet<>(sample.getTargetsList())),
                    "The preview of %s under %s is %s",
                    record,
                    second,
                    sample);
        }
    }

    void delete(Router router) {
        try {
            router.atAny(
                    RoutesGrpc.getDeleteMethod(),
                    DeleteRouteRequest.newBuilder().setName(ROUTE).build());
        } catch (CallFailure e) {
            require(e.is(ErrorCode.UNKNOWN_ROUTE) && e.outcomeUnknown(), "The route could not be deleted: %s", e);
        }
    }
}
