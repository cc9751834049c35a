package io.gq.cli.topic;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Shown;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import io.gq.core.ErrorCode;
import io.gq.core.KeyPlacement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin add-partitions}. */
@Command(
        name = "add-partitions",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Increase a topic's number of partitions.",
            "Waits until the new partitions accept writes. Existing"
                    + " keys may map to different partitions afterwards.",
            "That breaks compaction and deduplication for the records that are already stored, so for such a topic the"
                    + " command prints a warning, and asks for confirmation on a terminal."
        })
@CommandHelp(subject = Subject.TOPICS, examples = "gq-admin add-partitions logs --partitions 6")
public final class AddPartitionsCommand extends ClientCommand {

    @Parameters(paramLabel = "NAME", description = "Topic name.")
    String name = "";

    @Option(names = "--partitions", paramLabel = "P", required = true, description = "New total number of partitions.")
    int partitions;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public AddPartitionsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Admin admin = client.admin().within(limit);
        if (dryRun.requested()) {
            validate(dry -> dry.admin().within(limit).addPartitions(name, partitions));
            return planned(plan(admin, client.queues().within(limit)));
        }
        if (confirmation.asks(terminal)) {
            pins().topic(name);
        }
        Topics.find(admin, name)
                .filter(topic -> topic.partitions().size() < partitions)
                .flatMap(topic -> KeyPlacement.addPartitionsWarning(name, topic.config()))
                .ifPresent(warning -> {
                    terminal.say("warning: " + warning);
                    confirmation.require(terminal, "Partitions cannot be removed again.");
                });
        TopicDescription now = admin.addPartitions(name, partitions);
        reply(Shown.json(now), Shown.text(now, List.of()));
        return ExitCodes.OK;
    }

    private Change plan(Admin admin, Queues queues) {
        TopicDescription topic = Topics.require(admin, name);
        int added = partitions - topic.partitions().size();
        if (added < 1) {
            throw new GqException(
                    ErrorCode.INVALID_PARTITIONS,
                    "partitions: " + partitions + " (expected: > "
                            + topic.partitions().size() + ", because it is the new total)");
        }
        for (QueueDescription queue : queues.list()) {
            if (queue.topic().equals(name)
                    && (queue.byKey() || queue.jobs() || queue.limits().any())) {
                throw new GqException(
                        ErrorCode.INVALID_PARTITIONS,
                        "Topic '" + name + "' cannot get more partitions, because queue '" + queue.name()
                                + "' relies on keys staying in theirs.");
            }
        }
        var unused = Topics.validateLike(
                admin,
                new NewTopic(name, added, topic.partitions().get(0).replicas().size(), Map.of()));
        Change change = new Change("add " + Amounts.count(added, "partition") + " to topic " + name);
        KeyPlacement.addPartitionsWarning(name, topic.config()).ifPresent(change::with);
        return change;
    }
}
