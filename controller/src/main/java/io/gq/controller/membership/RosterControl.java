package io.gq.controller.membership;

import io.gq.controller.image.AssignmentCodec;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageDelta;
import io.gq.controller.image.Decision;
import io.gq.controller.image.Roster;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.proto.v1.ChangeRoster;
import java.util.List;
import java.util.Optional;

/**
 * Decides changes of the {@link Roster}. The checks run when a command is applied, so two drains that are each safe cannot both pass if
 * they are unsafe together.
 *
 * <pre>
 *   active --drain--> draining --begin removal--> removing --no replicas, no vote--> removed
 * </pre>
 */
public final class RosterControl {

    private RosterControl() {}

    public static Decision change(ClusterImage image, ChangeRoster command, long timestampMs) {
        if (image.featureLevel() < Feature.SCALING.level()) {
            return Decision.refused(
                    image,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Draining, removing and rebalancing brokers need feature level " + Feature.SCALING.level()
                            + ", but the cluster is at level " + image.featureLevel()
                            + ". Upgrade all brokers, then run gq-admin finalize-upgrade.");
        }
        try {
            Roster next = next(image, command);
            if (next.equals(image.roster())) {
                return Decision.accepted(image);
            }
            ClusterImageDelta delta = image.change(timestampMs).roster(next);
            if (command.hasFinishRemoval()) {
                delta.removeBroker(new NodeId(command.getFinishRemoval()));
            }
            return Decision.accepted(delta.build());
        } catch (BrokerException e) {
            return Decision.refused(image, e.code(), e.getMessage());
        } catch (IllegalArgumentException e) {
            return Decision.refused(image, ErrorCode.INVALID_REQUEST, e.getMessage());
        }
    }

    /** The error for a data directory that returns after its broker was removed. */
    public static BrokerException removed(PeerId peer) {
        return new BrokerException(
                ErrorCode.BROKER_REMOVED, "Broker " + peer.node() + " was removed from the cluster.");
    }

    private static Roster next(ClusterImage image, ChangeRoster command) {
        Roster roster = image.roster();
        return switch (command.getChangeCase()) {
            case SET_VOTERS -> setVoters(image, command.getSetVoters());
            case CONFIRM_VOTERS -> expecting(roster, command.getConfirmVoters()).withoutFormerVoters();
            case DRAIN -> drain(image, new NodeId(command.getDrain()), false);
            case UNDRAIN ->
                roster.withoutDrain(
                        registered(image, new NodeId(command.getUndrain())).node());
            case BEGIN_REMOVAL -> drain(image, new NodeId(command.getBeginRemoval()), true);
            case FINISH_REMOVAL -> finishRemoval(image, new NodeId(command.getFinishRemoval()));
            case BEGIN_REBALANCE -> beginRebalance(image, command.getBeginRebalance());
            case END_REBALANCE -> endRebalance(roster, command.getEndRebalance());
            case CHANGE_NOT_SET -> throw new IllegalArgumentException("The roster change is empty.");
        };
    }

    private static Roster expecting(Roster roster, ChangeRoster.Voters command) {
        if (!AssignmentCodec.ids(roster.voters()).equals(command.getExpectedList())) {
            throw rejected("The controller voters have changed to " + roster.voters() + ".");
        }
        return roster;
    }

    private static Roster setVoters(ClusterImage image, ChangeRoster.Voters command) {
        Roster roster = expecting(image.roster(), command);
        List<NodeId> voters = AssignmentCodec.nodes(command.getVotersList());
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("voters: 0 (expected: >= 1)");
        }
        for (NodeId node : voters) {
            // The first voters are the founders, which need not have registered yet.
            if (!roster.voters().isEmpty() && !roster.voters().contains(node) && !image.isActive(node)) {
                throw rejected("Broker " + node + " cannot become a voter: it is draining or not in the cluster.");
            }
        }
        return roster.withVoters(voters);
    }

    private static Roster drain(ClusterImage image, NodeId node, boolean remove) {
        Roster roster = image.roster();
        if (remove && image.removedNodes().contains(node)) {
            return roster;
        }
        BrokerImage broker = registered(image, node);
        if (roster.voters().isEmpty()) {
            throw new BrokerException(ErrorCode.NOT_READY, "The controller has not recorded its voters yet.");
        }
        if (!roster.draining().contains(node)) {
            Optional<String> obstacle = Drains.obstacle(image, node);
            if (obstacle.isPresent()) {
                throw rejected(
                        "Broker " + node + " cannot be " + (remove ? "removed. " : "drained. ") + obstacle.get());
            }
        }
        return roster.withDrain(broker.node(), remove);
    }

    private static Roster finishRemoval(ClusterImage image, NodeId node) {
        BrokerImage broker = registered(image, node);
        if (!image.roster().removing().contains(node) || !Drains.isDrained(image, node)) {
            throw rejected("Broker " + node + " is not ready to be removed.");
        }
        return image.roster().withRemoved(broker.peer());
    }

    private static Roster beginRebalance(ClusterImage image, int replicasMin) {
        if (replicasMin < 0) {
            throw new IllegalArgumentException("replicasMin: " + replicasMin + " (expected: >= 0)");
        }
        List<NodeId> available = image.availableNodes();
        if (replicasMin > available.size()) {
            throw rejected(replicasMin
                    + " replicas need as many brokers that are running and not draining, but there are only "
                    + available + ".");
        }
        // An automatic rebalance must not drop the replica count that an operator has asked for.
        int wanted = Math.max(replicasMin, image.roster().rebalance().replicasMin());
        return image.roster().withRebalance(new Roster.Rebalance(image.version() + 1, wanted, available));
    }

    private static Roster endRebalance(Roster roster, long id) {
        return id == 0 || id == roster.rebalance().id()
                ? roster.withRebalance(
                        new Roster.Rebalance(0, 0, roster.rebalance().brokers()))
                : roster;
    }

    private static BrokerImage registered(ClusterImage image, NodeId node) {
        return image.broker(node)
                .orElseThrow(() -> rejected("Broker " + node + " is not in the cluster, whose brokers are "
                        + image.brokers().stream().map(BrokerImage::node).toList() + "."));
    }

    private static BrokerException rejected(String reason) {
        return new BrokerException(ErrorCode.SCALING_REJECTED, reason);
    }
}
