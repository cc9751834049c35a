package io.gq.cli.topic;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin delete-topic}. */
@Command(
        name = "delete-topic",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Delete a topic and all of its records.",
            "Its queues, schedules and the routes that read it are deleted too. On a terminal, the command lists them and asks for confirmation."
        })
@CommandHelp(subject = Subject.TOPICS, examples = "gq-admin delete-topic logs --if-exists")
public final class DeleteTopicCommand extends ClientCommand {

    @Parameters(paramLabel = "NAME", description = "Topic name.")
    String name = "";

    @Option(names = "--if-exists", description = "Succeed even if the topic does not exist.")
    boolean ifExists;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteTopicCommand(Terminal terminal) {
        super(terminal, Topics.REPLICAS_TIMEOUT);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        try (Admin admin = client.admin().within(limit)) {
            if (dryRun.requested()) {
                validate(dry -> dry.admin().within(limit).deleteTopic(name));
                return planned(TopicDeletion.of(client, limit, name));
            }
            confirmation.require(terminal, () -> {
                pins().topic(name);
                return TopicDeletion.of(client, limit, name);
            });
            admin.deleteTopic(name);
        } catch (GqException e) {
            if (!ifExists || e.code() != ErrorCode.UNKNOWN_TOPIC) {
                throw e;
            }
            done(Collections.singletonMap("deleted", null), "topic " + name + " does not exist");
            return ExitCodes.OK;
        }
        warnAboutDeadLetters(client.queues().within(limit));
        done(Map.of("deleted", name), "deleted topic " + name);
        return ExitCodes.OK;
    }

    private void warnAboutDeadLetters(Queues queues) {
        try {
            for (QueueDescription queue : queues.list()) {
                if (queue.deadLetterTopic().equals(name)) {
                    terminal.say("warning: " + name + " was the dead-letter topic of queue " + queue.name()
                            + ", whose dead letters can no longer be listed or redriven.");
                }
            }
        } catch (GqException e) {
            // The topic is already deleted, so the command must not fail. A 0.1.0 broker has no queues.
            if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
                common.remark(terminal, "Could not check whether a queue used the topic: " + e.getMessage());
            }
        }
    }
}
