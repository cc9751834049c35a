package io.gq.cli.move;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Change;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Pace;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.client.admin.Moves;
import io.gq.client.admin.ReplicaMove;
import io.gq.client.admin.TopicDescription;
import io.gq.core.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that changes the targets of partitions, and then waits for their moves. */
abstract class MoveCommand extends AdminCommand {

    private static final int POLLS_PER_SECOND = 2;
    private static final int POLLS_PER_REPORT = 4;
    private static final int OUTCOME_CHECKS = 4;

    @Option(
            names = "--no-wait",
            description = "Return once the change is recorded. Interrupting the wait does not stop a move either.")
    boolean noWait;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    MoveCommand(Terminal terminal) {
        super(terminal);
    }

    /** Describes the change, and fails if the cluster would reject it. */
    abstract Change plan(Admin admin);

    /** Asks for confirmation if the change removes copies of the data. */
    void confirm(Admin admin) {}

    /** Returns the new targets of the partitions that changed. */
    abstract Map<TopicPartition, List<Integer>> change(Moves moves);

    /** Whether the command applies to the partition, which an earlier run may already have changed. */
    abstract boolean covers(TopicPartition partition);

    @Override
    protected final int run(Admin admin) {
        if (dryRun.requested()) {
            validateAdmin(dry -> change(dry.moves()));
            return planned(plan(admin));
        }
        confirm(admin);
        Map<TopicPartition, List<Integer>> targets = new LinkedHashMap<>(change(admin.moves()));
        if (!noWait) {
            await(admin, targets);
        }
        List<TopicPartition> diverted = noWait ? List.of() : diverted(admin, targets);
        Map<String, Object> json = new LinkedHashMap<>();
        json.put(
                "partitions",
                targets.entrySet().stream()
                        .map(target -> MoveText.json(target.getKey(), target.getValue()))
                        .toList());
        json.put("finished", !noWait && diverted.isEmpty());
        done(
                json,
                diverted.isEmpty()
                        ? summary(targets.size())
                        : "The moves of " + diverted + " were cancelled or redirected.");
        return diverted.isEmpty() ? ExitCodes.OK : ExitCodes.ERROR;
    }

    private String summary(int partitions) {
        if (partitions == 0) {
            return "Nothing to change.";
        }
        return noWait
                ? "Reassigning " + MoveText.count(partitions) + ". For progress, run: gq-admin list-moves"
                : "Reassigned " + MoveText.count(partitions) + ".";
    }

    private void await(Admin admin, Map<TopicPartition, List<Integer>> targets) {
        Pace pace = new Pace(POLLS_PER_SECOND);
        String reported = "";
        for (int poll = 0; ; poll++) {
            pace.await();
            List<ReplicaMove> moves = admin.moves().list().stream()
                    .filter(move -> covers(move.partition()))
                    .toList();
            if (moves.isEmpty()) {
                return;
            }
            moves.forEach(move -> targets.putIfAbsent(move.partition(), move.target()));
            String progress = MoveText.summary(moves);
            if (poll % POLLS_PER_REPORT == 1 && !progress.equals(reported)) {
                common.remark(terminal, progress);
                reported = progress;
            }
        }
    }

    /** The partitions that ended elsewhere than at their targets. Checks repeatedly, because a broker's metadata may lag. */
    private static List<TopicPartition> diverted(Admin admin, Map<TopicPartition, List<Integer>> targets) {
        List<TopicPartition> left = new ArrayList<>(targets.keySet());
        Pace pace = new Pace(POLLS_PER_SECOND);
        for (int check = 0; check < OUTCOME_CHECKS && !left.isEmpty(); check++) {
            pace.await();
            Map<String, TopicDescription> topics = new HashMap<>();
            left.removeIf(partition -> topics.computeIfAbsent(partition.topic(), admin::topic).partitions().stream()
                    .anyMatch(found -> found.partition() == partition.partition()
                            && found.replicas().equals(targets.get(partition))));
        }
        return left;
    }
}
