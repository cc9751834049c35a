package io.gq.broker.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;

/** Gives a method of a generated service other marshallers. */
final class ServiceMethods {

    private ServiceMethods() {}

    /** Returns the same service, with the replacement in place of the method that has its name. */
    static ServerServiceDefinition replace(ServerServiceDefinition ordinary, ServerMethodDefinition<?, ?> replacement) {
        String name = replacement.getMethodDescriptor().getFullMethodName();
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        ordinary.getServiceDescriptor().getName())
                .setSchemaDescriptor(ordinary.getServiceDescriptor().getSchemaDescriptor());
        for (MethodDescriptor<?, ?> method : ordinary.getServiceDescriptor().getMethods()) {
            descriptor.addMethod(method.getFullMethodName().equals(name) ? replacement.getMethodDescriptor() : method);
        }
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
        for (ServerMethodDefinition<?, ?> method : ordinary.getMethods()) {
            if (!method.getMethodDescriptor().getFullMethodName().equals(name)) {
                service.addMethod(method);
            }
        }
        return service.addMethod(replacement).build();
    }
}
