package io.gq.cli.group;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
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
        description = "Deletes a consumer group without members, and where it had got to.")
public final class DeleteGroupCommand extends ClientCommand {

    @Parameters(paramLabel = "GROUP", description = "The group.")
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
