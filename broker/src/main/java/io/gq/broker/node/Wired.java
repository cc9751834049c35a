package io.gq.broker.node;

import io.grpc.BindableService;
import java.util.List;

/** A running feature: its service, which authorizes every call, and its gRPC endpoints. */
public record Wired<S>(S service, List<BindableService> endpoints) {

    public static <S> Wired<S> of(S service, BindableService... endpoints) {
        return new Wired<>(service, List.of(endpoints));
    }
}
