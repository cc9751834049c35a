package io.gq.cli.topic;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Shown;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin create-topic}. */
@Command(
        name = "create-topic",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Makes a topic and waits until all its partitions take writes.")
public final class CreateTopicCommand extends AdminCommand {

    /** For the leaders of hundreds of partitions. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Parameters(paramLabel = "NAME", description = "1 to 249 letters, digits, dots, underscores and dashes.")
    String name = "";

    @Option(names = "--partitions", paramLabel = "P", description = "Default: the cluster's.")
    int partitions;

    @Option(names = "--replicas", paramLabel = "R", description = "Of each partition. Default: the cluster's.")
    int replicas;

    @Option(names = "--config", paramLabel = "KEY=VALUE", description = TopicSettings.HELP)
    Map<String, String> config = Map.of();

    @Option(names = "--validate-only", description = "Say whether it could be made, and how placed; make nothing.")
    boolean validateOnly;

    @Option(names = "--if-not-exists", description = "Leave a topic of this name as it is; that is no error.")
    boolean ifNotExists;

    public CreateTopicCommand(Terminal terminal) {
        super(terminal, TIMEOUT);
    }

    @Override
    protected int run(Admin admin) {
        if (partitions < 0 || replicas < 0) {
            throw new UsageException("--partitions: " + partitions + ", --replicas: " + replicas
                    + " (expected: >= 1 each; 0: the cluster's)");
        }
        NewTopic topic = new NewTopic(name, partitions, replicas, config);
        String note = validateOnly ? "valid, not made: " : "";
        TopicDescription made;
        try {
            made = validateOnly ? admin.validateTopic(topic) : admin.createTopic(topic);
        } catch (GqException e) {
            if (!ifNotExists || e.code() != ErrorCode.TOPIC_EXISTS) {
                throw e;
            }
            made = admin.describeTopic(name, List.of(0)).topic();
            note = "exists already, left as it is: ";
        }
        reply(Shown.json(made), note + Shown.text(made));
        return ExitCodes.OK;
    }
}
