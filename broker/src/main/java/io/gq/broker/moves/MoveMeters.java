package io.gq.broker.moves;

import io.gq.broker.host.LocalMember;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metrics.BrokerMetrics;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.move.MoveScheduler;
import io.gq.core.service.MoveService;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The metrics of replica moves. */
final class MoveMeters {

    private MoveMeters() {}

    public static void register(BrokerMetrics metrics, ImageHolder images, MoveScheduler order, LocalMember member) {
        metrics.gauges(
                "gq_replica_moves",
                "Partitions in the whole cluster whose replicas are moving, by state",
                () -> byState(images.image(), order));
        metrics.counter(
                "gq_move_sent_bytes",
                "Bytes that this broker has sent to replicas being added by moves",
                Map.of(),
                () -> member.get()
                        .map(joined -> joined.moveThrottle().sentBytes())
                        .orElse(0L)
                        .doubleValue());
    }

    private static List<BrokerMetrics.Labelled> byState(ClusterImage image, MoveScheduler order) {
        List<MoveService.State> states = MoveScheduler.moving(image).stream()
                .map(group -> order.status(group.partition()).state())
                .toList();
        return Stream.of(MoveService.State.values())
                .map(state -> new BrokerMetrics.Labelled(
                        Map.of("state", state.name().toLowerCase(Locale.ROOT)), Collections.frequency(states, state)))
                .toList();
    }
}
