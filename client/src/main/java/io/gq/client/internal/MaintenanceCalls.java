package io.gq.client.internal;

import io.gq.proto.v1.AlterConfigRequest;
import io.gq.proto.v1.ConfigGrpc;
import io.gq.proto.v1.ConfigResponse;
import io.gq.proto.v1.DescribeConfigRequest;
import io.gq.proto.v1.DiagnosticsGrpc;
import io.gq.proto.v1.InspectBrokerRequest;
import io.gq.proto.v1.InspectBrokerResponse;
import io.grpc.MethodDescriptor;

/** The gRPC methods for settings and diagnostics. */
public final class MaintenanceCalls {

    public static final MethodDescriptor<DescribeConfigRequest, ConfigResponse> DESCRIBE_CONFIG =
            ConfigGrpc.getDescribeMethod();
    public static final MethodDescriptor<AlterConfigRequest, ConfigResponse> ALTER_CONFIG = ConfigGrpc.getAlterMethod();
    public static final MethodDescriptor<InspectBrokerRequest, InspectBrokerResponse> INSPECT =
            DiagnosticsGrpc.getInspectMethod();

    private MaintenanceCalls() {}
}
