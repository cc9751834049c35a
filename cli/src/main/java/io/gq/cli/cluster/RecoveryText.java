package io.gq.cli.cluster;

import io.gq.cli.support.Commands;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.client.admin.RecoveryPlan;
import io.gq.client.admin.ReplicaDescription;
import io.gq.core.CoordinatorTopic;
import io.gq.core.TopicPartition;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** What a recovery finds and gives up, in words. Pure. */
final class RecoveryText {

    private static final Comparator<ReplicaDescription> BY_LAST_ENTRY =
            Comparator.comparingLong(ReplicaDescription::lastTerm).thenComparingLong(ReplicaDescription::lastIndex);

    private static final String CHECK_SECURITY = " Afterwards, check the security mode, users and ACLs.";

    private RecoveryText() {}

    static String text(RecoveryPlan plan) {
        Table table = new Table("NODE", "REACHABLE", "ROLE", "LAST TERM", "LAST INDEX", "END OFFSET", "THEN");
        for (ReplicaDescription replica : plan.replicas()) {
            boolean tells = tells(replica);
            table.row(
                    replica.node(),
                    replica.reachable() ? "yes" : "no",
                    replica.role(),
                    tells && replica.lastTerm() > 0 ? replica.lastTerm() : "-",
                    tells ? replica.lastIndex() : "-",
                    tells ? replica.logEndOffset() : "-",
                    fate(plan, replica));
        }
        return "partition " + plan.partition() + "\n" + table.text()
                + plan.refusal().map(refusal -> "").orElseGet(() -> "\n" + loss(plan) + "\n");
    }

    static JsonObject json(RecoveryPlan plan, boolean recovered) {
        JsonObject json = JsonObject.of("topic", plan.partition().topic())
                .with("partition", plan.partition().partition())
                .with(
                        "replicas",
                        plan.replicas().stream()
                                .map(replica -> json(plan, replica))
                                .toList());
        plan.mostComplete().ifPresent(leader -> {
            json.put("most_complete", leader.node());
            json.put("kept_end_offset", leader.logEndOffset());
            json.put("loss", loss(plan));
            json.put("reported_end_offset", plan.reportedEndOffset());
            json.put("alone", plan.alone());
        });
        json.put("recovered", recovered);
        json.put("leader", plan.leader());
        plan.refusal().ifPresent(refusal -> json.put("error", Commands.error(refusal)));
        return json;
    }

    private static JsonObject json(RecoveryPlan plan, ReplicaDescription replica) {
        return JsonObject.of("node", replica.node())
                .with("reachable", replica.reachable())
                .with("role", replica.role())
                .with("last_term", replica.lastTerm())
                .with("last_index", replica.lastIndex())
                .with("log_start_offset", replica.logStartOffset())
                .with("log_end_offset", replica.logEndOffset())
                .with("trust", plan.trust().contains(replica))
                .with("error", replica.error());
    }

    /** What the operator accepts. */
    static String loss(RecoveryPlan plan) {
        ReplicaDescription best = plan.mostComplete().orElseThrow();
        long end = best.logEndOffset();
        if (plan.alone()) {
            return lossOfSurvivor(plan, best);
        }
        if (plan.partition().equals(TopicPartition.CONTROLLER)) {
            return "Node " + best.node() + " holds the most complete copy of the cluster's metadata, at version " + end
                    + ". Any later changes are lost: those made just before the machines went down, or stored"
                    + " after the damaged data. No responding replica holds an intact copy of them."
                    + CHECK_SECURITY + givenUp(plan);
        }
        StringBuilder text = new StringBuilder();
        text.append("Node ")
                .append(best.node())
                .append(" holds the most complete log. Records below offset ")
                .append(end)
                .append(" are kept. Records from offset ")
                .append(end)
                .append(" on are lost, if there were any: those acknowledged just"
                        + " before the machines went down, or stored after")
                .append(" the damaged data.")
                .append(" No responding replica holds an intact copy of them.")
                .append(consequence(plan, end));
        List<Integer> longer = nodes(plan, r -> tells(r) && r.logEndOffset() > end && r.lastTerm() < best.lastTerm());
        if (!longer.isEmpty()) {
            text.append(" The additional entries on nodes ")
                    .append(longer)
                    .append(" are from an older term and had been replaced by a later leader.");
        }
        return text.append(reported(plan, end)).append(givenUp(plan)).toString();
    }

    private static String lossOfSurvivor(RecoveryPlan plan, ReplicaDescription survivor) {
        long end = survivor.logEndOffset();
        String kept = plan.partition().equals(TopicPartition.CONTROLLER)
                ? "The cluster's metadata is kept at least up to version " + end + ". Changes that node "
                        + survivor.node() + " has not received are lost, even if they were acknowledged."
                        + CHECK_SECURITY
                : "Records below offset " + end + " are kept. Records from offset " + end
                        + " on are lost, even if they were acknowledged." + reported(plan, end)
                        + consequence(plan, end);
        List<Integer> ahead = nodes(plan, r -> tells(r) && BY_LAST_ENTRY.compare(r, survivor) > 0);
        List<Integer> others = nodes(plan, r -> r.node() != survivor.node());
        return "Node " + survivor.node() + " becomes the only replica until the others are rebuilt from it. " + kept
                + (ahead.isEmpty() ? "" : " NODES " + ahead + " HOLD A MORE COMPLETE LOG.")
                + (others.isEmpty()
                        ? ""
                        : " NODES " + others + " ARE ABANDONED: what only they hold is lost, even if they come back."
                                + " Make sure that those that do not respond are stopped, and not merely cut off.");
    }

    private static String consequence(RecoveryPlan plan, long end) {
        return plan.partition().topic().equals(CoordinatorTopic.NAME)
                ? " They hold offset commits and the states of transactions, so groups may receive records again, and"
                        + " transactions that were in progress may have to be aborted."
                : " Their offsets will be reused, so consumers that have read further must go back to offset " + end
                        + ".";
    }

    private static String reported(RecoveryPlan plan, long end) {
        return plan.reportedEndOffset() > end
                ? " The last leader reported the end offset " + plan.reportedEndOffset() + ", so at least the offsets "
                        + end + " to " + (plan.reportedEndOffset() - 1) + " are lost."
                : "";
    }

    private static String givenUp(RecoveryPlan plan) {
        List<Integer> missing = nodes(plan, r -> !tells(r));
        return missing.isEmpty()
                ? ""
                : " NODES " + missing
                        + " ARE ABANDONED: records that only they hold are also lost, even if they come back.";
    }

    private static String fate(RecoveryPlan plan, ReplicaDescription replica) {
        if (plan.refusal().isPresent()) {
            return replica.error();
        }
        if (plan.alone()) {
            return plan.trust().contains(replica)
                    ? "survives"
                    : "abandoned" + (tells(replica) ? "" : ": " + replica.error());
        }
        String most = plan.mostComplete().filter(replica::equals).isPresent() ? ", most complete" : "";
        if (plan.trust().contains(replica)) {
            return "trusted" + most;
        }
        if (tells(replica)) {
            return replica.error().isEmpty() ? "votes" + most : "copies from the leader";
        }
        return "abandoned: " + replica.error();
    }

    private static boolean tells(ReplicaDescription replica) {
        return replica.error().isEmpty() || replica.role().equals("DISTRUSTED");
    }

    /** Whether its broker keeps the replica shut; DAMAGED where it holds nothing of use. */
    static boolean mayNotVote(ReplicaDescription replica) {
        return replica.role().equals("DISTRUSTED") || replica.role().equals("DAMAGED");
    }

    static boolean isUnreachable(ReplicaDescription replica) {
        return replica.role().equals("UNREACHABLE");
    }

    private static List<Integer> nodes(RecoveryPlan plan, Predicate<ReplicaDescription> which) {
        return plan.replicas().stream()
                .filter(which)
                .map(ReplicaDescription::node)
                .sorted()
                .toList();
    }
}
