package io.gq.cli.queue;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.queue.QueueChanges;
import io.gq.client.queue.QueueDescription;
import io.gq.core.queue.QueuePolicy;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin alter-queue}. */
@Command(
        name = "alter-queue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Change a queue's limits, lease or retry settings.",
            "Settings that are not given keep their values. Records are not affected, and workers need no restart."
        })
@CommandHelp(
        subject = Subject.QUEUES,
        examples = {
            "gq-admin alter-queue emails --rate 50/s --max-attempts 10",
            "gq-admin alter-queue emails --rate none"
        })
public final class AlterQueueCommand extends ClientCommand {

    @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
    String name = "";

    @Mixin
    DeliveryOptions delivery = new DeliveryOptions();

    @Mixin
    LimitOptions limits = new LimitOptions();

    @Option(
            names = "--priorities",
            negatable = true,
            description = "Deliver records with a higher gq-priority header first.")
    @Nullable
    Boolean priorities;

    @Option(
            names = "--jobs",
            description =
                    "Convert to a job queue: enable priorities, and deduplication on the topic with a window of at least a day.")
    boolean jobs;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public AlterQueueCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        QueueChanges changes = new QueueChanges();
        delivery.addTo(changes);
        limits.addTo(changes);
        if (jobs) {
            changes.jobs();
        }
        if (priorities != null) {
            changes.priorities(priorities);
        }
        if (changes.isEmpty()) {
            throw new UsageException("Specify at least one setting to change, such as --rate or --lease.");
        }
        if (dryRun.requested()) {
            validate(dry -> dry.queues().within(limit).alter(name, changes));
            return planned(QueuePlans.alteration(client.queues().within(limit).describe(name), this::altered));
        }
        QueueDescription queue = client.queues().within(limit).alter(name, changes);
        reply(QueueText.json(queue), QueueText.of(queue));
        return ExitCodes.OK;
    }

    private QueuePolicy altered(QueuePolicy policy) {
        return delivery.over(policy)
                .withLimits(limits.over(policy.limits()))
                .withJobs(jobs || policy.jobs())
                .withOrder(policy.byKey(), Objects.requireNonNullElse(priorities, jobs || policy.priorities()));
    }
}
