package io.gq.client.internal;

import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.CancelRebalanceRequest;
import io.gq.proto.v1.CancelRebalanceResponse;
import io.gq.proto.v1.DescribeScalingRequest;
import io.gq.proto.v1.DescribeScalingResponse;
import io.gq.proto.v1.DrainRequest;
import io.gq.proto.v1.MetadataRequest;
import io.gq.proto.v1.MetadataResponse;
import io.gq.proto.v1.RebalanceRequest;
import io.gq.proto.v1.ScalingGrpc;
import io.gq.proto.v1.ScalingPlanResponse;
import io.gq.proto.v1.UndrainRequest;
import io.gq.proto.v1.UndrainResponse;
import io.grpc.MethodDescriptor;

/** The calls that drain, remove and rebalance brokers. */
public final class ScalingCalls {

    public static final MethodDescriptor<DescribeScalingRequest, DescribeScalingResponse> DESCRIBE =
            ScalingGrpc.getDescribeMethod();
    public static final MethodDescriptor<DrainRequest, ScalingPlanResponse> DRAIN = ScalingGrpc.getDrainMethod();
    public static final MethodDescriptor<UndrainRequest, UndrainResponse> UNDRAIN = ScalingGrpc.getUndrainMethod();
    public static final MethodDescriptor<DrainRequest, ScalingPlanResponse> REMOVE =
            ScalingGrpc.getRemoveBrokerMethod();
    public static final MethodDescriptor<RebalanceRequest, ScalingPlanResponse> REBALANCE =
            ScalingGrpc.getRebalanceMethod();
    public static final MethodDescriptor<CancelRebalanceRequest, CancelRebalanceResponse> CANCEL_REBALANCE =
            ScalingGrpc.getCancelRebalanceMethod();

    public static final MethodDescriptor<MetadataRequest, MetadataResponse> METADATA = BrokerGrpc.getMetadataMethod();

    private ScalingCalls() {}
}
