package io.gq.cli.topic;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Shown;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.TopicDescription;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin alter-topic}. */
@Command(
        name = "alter-topic",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Change a topic's settings.")
@CommandHelp(
        subject = Subject.TOPICS,
        examples = "gq-admin alter-topic logs --config retention_bytes=10GB --unset retention_ms")
public final class AlterTopicCommand extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Topic name.")
    String name = "";

    @Option(
            names = {"--config", "--set"},
            paramLabel = "KEY=VALUE",
            description = TopicSettings.HELP)
    Map<String, String> set = Map.of();

    @Option(names = "--unset", paramLabel = "KEY", description = "Restore this setting's default. May be repeated.")
    List<String> unset = List.of();

    public AlterTopicCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        if (set.isEmpty() && unset.isEmpty()) {
            throw new UsageException("specify at least one --config or --unset");
        }
        TopicDescription now = admin.alterTopic(name, set, unset);
        reply(Shown.json(now), Shown.text(now));
        return ExitCodes.OK;
    }
}
