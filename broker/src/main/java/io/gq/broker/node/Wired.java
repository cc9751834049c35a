package io.gq.broker.node;

import io.grpc.BindableService;
import java.util.List;
import java.util.function.Function;

/**
 * A running feature. Both instances of its service authorize every call.
 *
 * @param dryRun is built from {@link FeatureContext#dryRun}
 * @param endpoint serves an instance over gRPC
 * @param peerEndpoints serve the other brokers
 */
public record Wired<S>(
        S service, S dryRun, Function<S, BindableService> endpoint, List<BindableService> peerEndpoints) {

    public static <S> Wired<S> of(
            S service, S dryRun, Function<S, BindableService> endpoint, BindableService... peerEndpoints) {
        return new Wired<>(service, dryRun, endpoint, List.of(peerEndpoints));
    }
}
