package io.gq.cli.topic;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Shown;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.client.admin.Admin;
import io.gq.client.admin.TopicDetails;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gq-admin describe-topic}. */
@Command(
        name = "describe-topic",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Show a topic's settings, leaders and replica status.")
@CommandHelp(subject = Subject.TOPICS, examples = "gq-admin describe-topic logs")
public final class DescribeTopicCommand extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Topic name.")
    String name = "";

    public DescribeTopicCommand(Terminal terminal) {
        super(terminal, Topics.REPLICAS_TIMEOUT);
    }

    @Override
    protected int run(Admin admin) {
        TopicDetails details = admin.describeTopic(name);
        reply(Shown.json(details), Shown.text(details));
        return ExitCodes.OK;
    }
}
