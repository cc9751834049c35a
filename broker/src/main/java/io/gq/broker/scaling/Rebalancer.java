package io.gq.broker.scaling;

import io.gq.controller.balance.ClusterPlan;
import io.gq.controller.balance.PlanExecution;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Roster;
import io.gq.controller.membership.Drains;
import io.gq.controller.membership.RosterChanges;
import io.gq.controller.move.MoveCommands;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the moves that drains, rebalances and lost brokers call for, and records when they are complete. One step runs at a time. */
final class Rebalancer {

    private static final Logger LOG = LoggerFactory.getLogger(Rebalancer.class);

    private final ScalingDuty.Environment env;
    private final LeaderTerm term;
    private final Predicate<ClusterImage> votersSettled;
    private final PlanExecution execution = new PlanExecution();

    Rebalancer(ScalingDuty.Environment env, LeaderTerm term, Predicate<ClusterImage> votersSettled) {
        this.env = env;
        this.term = term;
        this.votersSettled = votersSettled;
    }

    CompletableFuture<Boolean> step(ClusterImage image) {
        for (NodeId node : image.roster().removing()) {
            if (Drains.isDrained(image, node)) {
                return term.propose(image, RosterChanges.finishRemoval(node), "broker removed node=" + node);
            }
        }
        Set<NodeId> lost = term.lost(image);
        Roster.Rebalance rebalance = image.roster().rebalance();
        // A rebalance without a lost broker makes it count as new if it returns.
        if (env.config().get().scaling().rebalanceOnJoin()
                && (!rebalance.brokers().containsAll(image.availableNodes())
                        || !Collections.disjoint(rebalance.brokers(), lost))) {
            return term.propose(
                    image, RosterChanges.beginRebalance(0), "rebalance started brokers=" + image.availableNodes());
        }
        ClusterPlan.Conditions conditions =
                new ClusterPlan.Conditions(lost, env.reports().full(image));
        if (execution.needsPlan(image, conditions)) {
            return env.reports()
                    .sizes(image)
                    .thenApplyAsync(
                            sizes -> {
                                int moves = execution.plan(image, conditions, sizes);
                                LOG.info(
                                        "moves planned moves={} draining={} lost={}",
                                        moves,
                                        image.roster().draining(),
                                        conditions.lost());
                                return moves > 0;
                            },
                            env.executor());
        }
        Map<GroupId, List<NodeId>> targets = execution.next(image, conditions);
        if (!targets.isEmpty()) {
            return term.propose(
                    env.proposals().move(image, MoveCommands.replaceTargets(image, targets)),
                    "planned moves started partitions=" + targets.size());
        }
        if (rebalance.active() && execution.isFinished(image) && votersSettled.test(image)) {
            return term.propose(image, RosterChanges.endRebalance(rebalance.id()), "rebalance finished");
        }
        return CompletableFuture.completedFuture(false);
    }
}
