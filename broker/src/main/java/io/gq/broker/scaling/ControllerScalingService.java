package io.gq.broker.scaling;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.service.MetadataChanges;
import io.gq.controller.ControllerProposals;
import io.gq.controller.Proposal;
import io.gq.controller.balance.ClusterPlan;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.membership.RosterChanges;
import io.gq.controller.membership.VoterSelection;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.service.Principal;
import io.gq.core.service.ScalingService;
import io.gq.proto.v1.ChangeRoster;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Records operators' requests in the controller's log. {@link ScalingDuty} carries them out. */
final class ControllerScalingService implements ScalingService {

    private final ImageHolder images;
    private final ControllerProposals proposals;
    private final MetadataChanges changes;
    private final BrokerReports reports;
    private final Supplier<CompletableFuture<Void>> barrier;
    private final Supplier<List<NodeId>> voters;
    private final Executor executor;

    /**
     * @param barrier completes when the image holds every change that was committed before the call
     * @param executor runs the planner
     */
    ControllerScalingService(
            ImageHolder images,
            ControllerProposals proposals,
            MetadataChanges changes,
            BrokerReports reports,
            Supplier<CompletableFuture<Void>> barrier,
            Supplier<List<NodeId>> voters,
            Executor executor) {
        this.images = images;
        this.proposals = proposals;
        this.changes = changes;
        this.reports = reports;
        this.barrier = barrier;
        this.voters = voters;
        this.executor = executor;
    }

    @Override
    public Status status(Principal principal) {
        return DrainProgress.of(images.current(), voters.get(), reports);
    }

    @Override
    public CompletableFuture<Plan> drain(Principal principal, NodeId node, boolean dryRun) {
        return request(RosterChanges.drain(node), node::equals, dryRun);
    }

    @Override
    public CompletableFuture<Void> undrain(Principal principal, NodeId node) {
        return record(RosterChanges.undrain(node));
    }

    @Override
    public CompletableFuture<Plan> remove(Principal principal, NodeId node, boolean dryRun) {
        return request(RosterChanges.beginRemoval(node), node::equals, dryRun);
    }

    @Override
    public CompletableFuture<Plan> rebalance(Principal principal, int replicasMin, boolean dryRun) {
        return request(
                RosterChanges.beginRebalance(replicasMin),
                voter -> replicasMin >= VoterSelection.FAULT_TOLERANT,
                dryRun);
    }

    @Override
    public CompletableFuture<Void> cancelRebalance(Principal principal) {
        return record(RosterChanges.endRebalance(0));
    }

    private CompletableFuture<Void> record(ChangeRoster change) {
        return validate(change).thenCompose(changes::propose).thenAccept(image -> {});
    }

    /** The barrier keeps a lagging image from rejecting a request that counts on a broker that has just joined. */
    private CompletableFuture<Proposal> validate(ChangeRoster change) {
        return barrier.get().thenApplyAsync(passed -> proposals.changeRoster(images.current(), change), executor);
    }

    /** @param needsOtherVoters whether the request cannot finish while the given broker is the only voter */
    private CompletableFuture<Plan> request(ChangeRoster change, Predicate<NodeId> needsOtherVoters, boolean dryRun) {
        return validate(change).thenCompose(proposal -> {
            ClusterImage preview = proposal.preview();
            return checkFounder(preview, needsOtherVoters)
                    .thenCompose(checked -> reports.sizes(preview))
                    .thenApplyAsync(
                            sizes -> ClusterPlan.of(
                                    preview, new ClusterPlan.Conditions(Set.of(), reports.full(preview)), sizes),
                            executor)
                    .thenCompose(plan -> (dryRun
                                    ? CompletableFuture.completedFuture(images.image())
                                    : changes.propose(proposal))
                            .thenApply(image -> new Plan(
                                    image.version(), List.copyOf(plan.moves().values()), plan.shares())));
        });
    }

    private CompletableFuture<Void> checkFounder(ClusterImage image, Predicate<NodeId> needsOtherVoters) {
        List<NodeId> recorded = image.roster().voters();
        if (recorded.size() != 1 || !needsOtherVoters.test(recorded.get(0))) {
            return CompletableFuture.completedFuture(null);
        }
        return reports.of(recorded.get(0)).thenAccept(report -> {
            if (report.getFoundsAlone()) {
                throw new BrokerException(
                        ErrorCode.SCALING_REJECTED,
                        "Broker " + recorded.get(0)
                                + " is configured as the only controller, so it would found a second cluster if it lost its disk."
                                + " Set join to the other brokers' addresses in its settings, restart it, and try again.");
            }
        });
    }
}
