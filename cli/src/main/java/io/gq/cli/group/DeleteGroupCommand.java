package io.gq.cli.group;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.group.GroupDescription;
import io.gq.client.group.Groups;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteGroupCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Groups groups = client.groups().within(limit);
        if (dryRun.requested()) {
            validate(dry -> dry.groups().within(limit).delete(group));
            return planned(change(groups.describe(group)));
        }
        confirmation.require(terminal, () -> {
            pins().group(group);
            return change(groups.describe(group));
        });
        groups.delete(group);
        done(Map.of("deleted", group), "deleted group " + group);
        return ExitCodes.OK;
    }

    private Change change(GroupDescription found) {
        if (!found.members().isEmpty()) {
            throw new GqException(
                    ErrorCode.GROUP_NOT_EMPTY,
                    "group " + group + " still has "
                            + Amounts.count(found.members().size(), "member"));
        }
        return new Change("delete group " + group)
                .with(Amounts.count(found.offsets().size(), "committed offset"))
                .withNames(
                        "consumed topic",
                        found.offsets().keySet().stream()
                                .map(TopicPartition::topic)
                                .distinct()
                                .sorted()
                                .toList());
    }
}
