package io.gq.cli.group;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code gq-admin delete-group}. */
@Command(
        name = "delete-group",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {"Delete a consumer group and its committed offsets.", "The group must have no members."})
@CommandHelp(subject = Subject.GROUPS, examples = "gq-admin delete-group indexer")
public final class DeleteGroupCommand extends ClientCommand {

    @Parameters(paramLabel = "GROUP", description = "Consumer group name.")
    String group = "";

    public DeleteGroupCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        client.groups().within(limit).delete(group);
        done(Map.of("deleted", group), "deleted group " + group);
        return ExitCodes.OK;
    }
}
