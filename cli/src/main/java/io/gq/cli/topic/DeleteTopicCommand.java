package io.gq.cli.topic;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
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
        description = "Delete a topic and all of its records.")
@CommandHelp(subject = Subject.TOPICS, examples = "gq-admin delete-topic logs --if-exists")
public final class DeleteTopicCommand extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Topic name.")
    String name = "";

    @Option(names = "--if-exists", description = "Succeed even if the topic does not exist.")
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
            done(Collections.singletonMap("deleted", null), "topic " + name + " does not exist");
            return ExitCodes.OK;
        }
        done(Map.of("deleted", name), "deleted topic " + name);
        return ExitCodes.OK;
    }
}
