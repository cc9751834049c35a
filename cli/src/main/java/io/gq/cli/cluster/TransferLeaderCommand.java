package io.gq.cli.cluster;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.cli.support.UsageException;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.PartitionDescription;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin transfer-leader}. */
@Command(
        name = "transfer-leader",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Move a partition's leadership to another replica.")
@CommandHelp(subject = Subject.CLUSTER, examples = "gq-admin transfer-leader logs --partition 0 --to 2")
public final class TransferLeaderCommand extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Topic name.")
    String name = "";

    @Option(names = "--partition", paramLabel = "N", required = true, description = "Partition number.")
    int partition;

    @Option(
            names = "--to",
            paramLabel = "NODE",
            description = "Node ID of the new leader. Default: the preferred leader.")
    int to;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public TransferLeaderCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        if (partition < 0 || to < 0) {
            throw new UsageException("--partition: " + partition + ", --to: " + to + " (expected: >= 0)");
        }
        if (dryRun.requested()) {
            Change plan = plan(admin);
            validateAdmin(dry -> dry.transferLeader(new TopicPartition(name, partition), to));
            return planned(plan);
        }
        transfer(admin);
        JsonObject json =
                JsonObject.of("topic", name).with("partition", partition).with("to", to);
        done(json, "leader of " + name + "-" + partition + ": " + (to == 0 ? "the preferred leader" : "node " + to));
        return ExitCodes.OK;
    }

    /** The call is retried at every broker while the target may still start, so its last error can be a failure to connect. */
    private void transfer(Admin admin) {
        try {
            admin.transferLeader(new TopicPartition(name, partition), to);
        } catch (GqException e) {
            if (e.deadlineOver() && e.code() == ErrorCode.BROKER_UNAVAILABLE) {
                requireTarget(admin);
            }
            throw e;
        }
    }

    private Change plan(Admin admin) {
        return new Change("make broker " + requireTarget(admin) + " the leader of " + name + "-" + partition);
    }

    private int requireTarget(Admin admin) {
        PartitionDescription found = Topics.partition(admin.topic(name), partition);
        int node = to == 0 ? found.replicas().get(0) : to;
        if (!found.replicas().contains(node)) {
            throw new GqException(
                    ErrorCode.INVALID_REQUEST,
                    "--to: " + node + " (expected: one of the replicas " + found.replicas() + ")");
        }
        if (admin.describeCluster().brokers().stream().noneMatch(broker -> broker.node() == node && broker.alive())) {
            throw new GqException(ErrorCode.BROKER_UNAVAILABLE, "Broker " + node + " is down.");
        }
        return node;
    }
}
