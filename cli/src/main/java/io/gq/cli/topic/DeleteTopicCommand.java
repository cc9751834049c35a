package io.gq.cli.topic;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Terminal;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.core.ErrorCode;
import java.util.Collections;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin delete-topic}. */
@Command(
        name = "delete-topic",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Deletes a topic, its records and its files on every broker.")
public final class DeleteTopicCommand extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "The topic.")
    String name = "";

    @Option(names = "--if-exists", description = "A topic that does not exist is no error.")
    boolean ifExists;

    public DeleteTopicCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        try {
            admin.deleteTopic(name);
        } catch (GqException e) {
            if (!ifExists || e.code() != ErrorCode.UNKNOWN_TOPIC) {
                throw e;
            }
            done(Collections.singletonMap("deleted", null), "no topic " + name);
            return ExitCodes.OK;
        }
        done(Map.of("deleted", name), "deleted topic " + name);
        return ExitCodes.OK;
    }
}
