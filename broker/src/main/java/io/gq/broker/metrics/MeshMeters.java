package io.gq.broker.metrics;

import io.gq.broker.peer.Mesh;
import io.gq.broker.peer.MeshMetrics;
import io.gq.broker.peer.Verdict;
import io.gq.core.service.ClusterDescription.MeshPeer;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the mesh counts, as meters. */
public final class MeshMeters implements MeshMetrics {

    private final Map<Verdict.Cause, LongConsumer> deaths = new EnumMap<>(Verdict.Cause.class);
    private final LongConsumer stood;
    private final LongConsumer couldNotStand;
    private final LongConsumer decidedAnew;
    private final LongConsumer succession;
    private final LongConsumer leftToTimeouts;

    /** @param mesh null until the node belongs to a cluster */
    public MeshMeters(BrokerMetrics metrics, Supplier<@Nullable Mesh> mesh) {
        for (Verdict.Cause cause : Verdict.Cause.values()) {
            if (cause != Verdict.Cause.HEARD) {
                deaths.put(
                        cause,
                        metrics.counter(
                                "gq_mesh_deaths",
                                "Times this broker declared another broker dead, by cause",
                                Map.of("cause", cause.name().toLowerCase(Locale.ROOT))));
            }
        }
        stood = metrics.counter(
                "gq_mesh_elections",
                "Elections started by this broker's replicas because their leader's broker died",
                Map.of());
        couldNotStand = metrics.counter(
                "gq_mesh_elections_refused",
                "Failover elections that this broker's replicas were due to start but could not",
                Map.of());
        decidedAnew = metrics.counter(
                "gq_mesh_elections_repeated",
                "Failover elections retried because the previous one produced no leader",
                Map.of());
        succession = metrics.timer(
                "gq_mesh_succession",
                "Time from detecting a broker's failure until a Raft group it led has a new leader",
                Map.of());
        leftToTimeouts = metrics.counter(
                "gq_mesh_left_to_timeouts",
                "Raft groups for which fast failover gave way to the ordinary election timeout",
                Map.of());
        metrics.gauge(
                "gq_mesh_peers_alive",
                "Other brokers that this broker considers alive",
                Map.of(),
                () -> peers(mesh).filter(p -> p.state().equals("ALIVE")).count());
        metrics.gauge(
                "gq_mesh_peers_dead",
                "Other brokers that this broker considers dead or stalled",
                Map.of(),
                () -> peers(mesh)
                        .filter(p -> p.state().equals("DEAD") || p.state().equals("STALLED"))
                        .count());
        metrics.gauge(
                "gq_mesh_gap_max_seconds",
                "Longest interval between another broker's liveness beacons in the last 10 to 20 seconds",
                Map.of(),
                () -> peers(mesh).mapToLong(MeshPeer::gapMaxMs).max().orElse(0) / 1000.0);
        metrics.counter(
                "gq_mesh_local_pauses",
                "Times this broker detected that it had been paused or starved of CPU",
                Map.of(),
                () -> pauses(mesh));
        // A released name. A counter cannot share its base name with a gauge.
        metrics.gauge("gq_mesh_pauses", "Deprecated: use gq_mesh_local_pauses_total", Map.of(), () -> pauses(mesh));
    }

    private static long pauses(Supplier<@Nullable Mesh> mesh) {
        Mesh present = mesh.get();
        return present == null ? 0 : present.pauses();
    }

    private static Stream<MeshPeer> peers(Supplier<@Nullable Mesh> mesh) {
        Mesh present = mesh.get();
        return (present == null ? List.<MeshPeer>of() : present.describe()).stream();
    }

    @Override
    public void died(Verdict.Cause cause) {
        LongConsumer counter = deaths.get(cause);
        if (counter != null) {
            counter.accept(1);
        }
    }

    @Override
    public void stood() {
        stood.accept(1);
    }

    @Override
    public void couldNotStand() {
        couldNotStand.accept(1);
    }

    @Override
    public void decidedAnew() {
        decidedAnew.accept(1);
    }

    @Override
    public void succeeded(long nanos) {
        succession.accept(nanos);
    }

    @Override
    public void leftToTimeouts() {
        leftToTimeouts.accept(1);
    }
}
