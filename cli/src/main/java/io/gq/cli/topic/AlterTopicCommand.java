package io.gq.cli.topic;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Shown;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import io.gq.client.admin.TopicDescription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin alter-topic}. */
@Command(
        name = "alter-topic",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Change a topic's settings.",
            "On a terminal, it asks before a change that lets the topic delete more records."
        })
@CommandHelp(
        subject = Subject.TOPICS,
        examples = "gq-admin alter-topic logs --config retention_bytes=10GB --unset retention_ms")
public final class AlterTopicCommand extends ClientCommand {

    @Parameters(paramLabel = "NAME", description = "Topic name.")
    String name = "";

    @Option(
            names = {"--config", "--set"},
            paramLabel = "KEY=VALUE",
            description = TopicSettings.HELP)
    Map<String, String> set = Map.of();

    @Option(names = "--unset", paramLabel = "KEY", description = "Restore this setting's default. May be repeated.")
    List<String> unset = List.of();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public AlterTopicCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (set.isEmpty() && unset.isEmpty()) {
            throw new UsageException("specify at least one --config or --unset");
        }
        Admin admin = client.admin().within(limit);
        if (dryRun.requested()) {
            validate(dry -> dry.admin().within(limit).alterTopic(name, set, unset));
        }
        if (dryRun.requested() || confirmation.asks(terminal)) {
            pins().topic(name);
            SettingsChange change = SettingsChange.of(admin, name, set, unset);
            if (dryRun.requested()) {
                change.checkDeadLetters(admin, client.queues().within(limit));
                return planned(change.describe());
            }
            if (change.removesRecords()) {
                confirmation.require(terminal, change::describe);
            }
        }
        TopicDescription now = admin.alterTopic(name, set, unset);
        reply(
                Shown.json(now),
                Shown.text(
                        now,
                        Stream.concat(set.keySet().stream(), unset.stream()).toList()));
        return ExitCodes.OK;
    }
}
