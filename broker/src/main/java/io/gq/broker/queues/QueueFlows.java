package io.gq.broker.queues;

import io.gq.broker.metrics.FlowHistory;
import io.gq.controller.image.ClusterImage;
import io.gq.core.activity.FlowSample;
import io.gq.core.activity.QueueWork;
import io.gq.core.queue.QueueDepth;
import io.gq.partition.leader.queue.QueueLeader;
import java.util.stream.Stream;

/** Reports the queues that this broker leads to the {@link FlowHistory}. */
final class QueueFlows {

    private QueueFlows() {}

    static Stream<FlowHistory.Reading> read(ClusterImage image, LedQueues queues) {
        return queues.read(QueueFlows::counts).entrySet().stream()
                .flatMap(led -> image.queue(led.getKey()).stream()
                        .map(placed -> new FlowHistory.Reading(
                                new FlowHistory.Key(
                                        FlowSample.Subject.QUEUE,
                                        placed.queue().id().toString()),
                                placed.topic().partitions().size(),
                                led.getValue())));
    }

    private static FlowHistory.Counts counts(QueueLeader leader) {
        QueueDepth depth = leader.depth();
        long dead = depth.buried() + depth.dying();
        long ended = depth.acknowledged() + dead;
        return new FlowHistory.Counts(
                ended + depth.pending() + depth.leased(),
                ended,
                leader.work().plus(new QueueWork((double) dead, 0, 0, 0, 0)));
    }
}
