package io.gq.broker.grpc;

import io.gq.core.service.DryRunNames;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;

/** Serves some methods of an endpoint under their {@link DryRunNames}. */
public final class DryRunMethods {

    private DryRunMethods() {}

    /** @param methods only those that the endpoint's services stop before any effect */
    public static BindableService of(BindableService endpoint, MethodDescriptor<?, ?>... methods) {
        ServerServiceDefinition real = endpoint.bindService();
        ServerServiceDefinition.Builder dry = ServerServiceDefinition.builder(
                DryRunNames.dry(real.getServiceDescriptor().getName()));
        for (MethodDescriptor<?, ?> method : methods) {
            dry.addMethod(renamed(real.getMethod(method.getFullMethodName())));
        }
        return dry::build;
    }

    private static <Q, R> ServerMethodDefinition<Q, R> renamed(ServerMethodDefinition<Q, R> method) {
        MethodDescriptor<Q, R> real = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                real.toBuilder()
                        .setFullMethodName(DryRunNames.dry(real.getFullMethodName()))
                        .build(),
                method.getServerCallHandler());
    }
}
