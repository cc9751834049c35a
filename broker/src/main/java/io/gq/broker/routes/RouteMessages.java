package io.gq.broker.routes;

import io.gq.core.route.RouteProgress;
import io.gq.proto.v1.RoutePartition;

/** Converts the progress of routes to and from its protocol message. */
final class RouteMessages {
    private RouteMessages() {}

    public static RoutePartition toProto(RouteProgress progress) {
        return RoutePartition.newBuilder()
                .setPartition(progress.partition())
                .setOffset(progress.offset())
                .setEndOffset(progress.endOffset())
                .setRevision(progress.revision())
                .setCopying(progress.copying())
                .setError(progress.error())
                .build();
    }

    static RouteProgress fromProto(RoutePartition partition) {
        return new RouteProgress(
                partition.getPartition(),
                partition.getOffset(),
                partition.getEndOffset(),
                partition.getRevision(),
                partition.getCopying(),
                partition.getError());
    }
}
