package io.gq.client.admin;

import io.gq.client.internal.AnyBroker;
import io.gq.client.internal.ClientRuntime;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.CancelRebalanceRequest;
import io.gq.proto.v1.DescribeScalingRequest;
import io.gq.proto.v1.DrainRequest;
import io.gq.proto.v1.RebalanceRequest;
import io.gq.proto.v1.ScalingGrpc;
import io.gq.proto.v1.ScalingPlanResponse;
import io.gq.proto.v1.UndrainRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;

/**
 * Drains and removes brokers, and rebalances replicas. A call returns once the cluster has recorded the request, and the work continues
 * without this client; poll {@link #status} for its progress. This class is thread-safe, and every call is safe to retry.
 *
 * <p>A change fails with SCALING_REJECTED if the broker is unknown or the change would lose a quorum or lower a replica count, and with
 * UNSUPPORTED_VERSION below feature level 3. The {@code plan} methods make the same checks and change nothing.
 */
public final class Scaling {

    private final ClientRuntime runtime;
    private final Admin admin;

    /** Use {@link io.gq.client.GqClient#scaling}. */
    public Scaling(ClientRuntime runtime) {
        this(runtime, new Admin(runtime));
    }

    private Scaling(ClientRuntime runtime, Admin admin) {
        this.runtime = runtime;
        this.admin = admin;
    }

    /** Returns a client that applies the given timeout to each call. */
    public Scaling within(Duration limit) {
        return new Scaling(runtime, admin.within(limit));
    }

    /** Returns one broker's view, which can lag briefly; see {@link ScalingStatus#reflects}. */
    public ScalingStatus status() {
        return ScalingStatus.of(
                admin.plain(ScalingGrpc.getDescribeMethod(), DescribeScalingRequest.getDefaultInstance()));
    }

    /** Starts moving all replicas and the controller vote off a broker, and excludes it from placement. */
    public ScalingPlan drain(int node) {
        return submit(ScalingGrpc.getDrainMethod(), drainRequest(node, false));
    }

    /** Returns what {@link #drain} would move. */
    public ScalingPlan planDrain(int node) {
        return submit(ScalingGrpc.getDrainMethod(), drainRequest(node, true));
    }

    /** Ends a drain or an unfinished removal. Moves that have started continue. */
    public void undrain(int node) {
        admin.plain(
                ScalingGrpc.getUndrainMethod(),
                UndrainRequest.newBuilder().setNodeId(node).build());
    }

    /** Starts draining a broker, which may be down. Once drained, it is removed from the cluster and its process exits. */
    public ScalingPlan remove(int node) {
        return submit(ScalingGrpc.getRemoveBrokerMethod(), drainRequest(node, false));
    }

    /** Returns what {@link #remove} would move. */
    public ScalingPlan planRemoval(int node) {
        return submit(ScalingGrpc.getRemoveBrokerMethod(), drainRequest(node, true));
    }

    /**
     * Starts evening out replicas, preferred leaders and bytes.
     *
     * @param replicasMin partitions with fewer replicas are raised to this count; 0 changes no count
     */
    public ScalingPlan rebalance(int replicasMin) {
        return submit(
                ScalingGrpc.getRebalanceMethod(),
                RebalanceRequest.newBuilder().setReplicasMin(replicasMin).build());
    }

    /** Returns what {@link #rebalance} would move. */
    public ScalingPlan planRebalance(int replicasMin) {
        return submit(
                ScalingGrpc.getRebalanceMethod(),
                RebalanceRequest.newBuilder()
                        .setReplicasMin(replicasMin)
                        .setValidateOnly(true)
                        .build());
    }

    /** Starts no further moves for the current rebalance. Moves that have started continue. */
    public void cancelRebalance() {
        admin.plain(ScalingGrpc.getCancelRebalanceMethod(), CancelRebalanceRequest.getDefaultInstance());
    }

    private <Q> ScalingPlan submit(MethodDescriptor<Q, ScalingPlanResponse> method, Q request) {
        // The request may remove the only broker that this client knows.
        runtime.metadata().anyBroker().remember(admin.plain(BrokerGrpc.getMetadataMethod(), AnyBroker.BROKERS_ONLY));
        return ScalingPlan.of(admin.plain(method, request));
    }

    private static DrainRequest drainRequest(int node, boolean dryRun) {
        return DrainRequest.newBuilder().setNodeId(node).setValidateOnly(dryRun).build();
    }
}
