package io.gq.cli.group;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.GqClient;
import io.gq.client.group.GroupSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code gq-admin list-groups}. */
@Command(
        name = "list-groups",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "List consumer groups with their members and topics.")
@CommandHelp(subject = Subject.GROUPS, examples = "gq-admin list-groups")
public final class ListGroupsCommand extends ClientCommand {

    public ListGroupsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Table table = new Table("GROUP", "MEMBERS", "TOPICS");
        List<Map<String, Object>> json = new ArrayList<>();
        for (GroupSummary group : client.groups().within(limit).list()) {
            table.row(group.group(), group.members(), group.topics());
            json.add(Map.of("group", group.group(), "members", group.members(), "topics", group.topics()));
        }
        reply(json, table.text());
        return ExitCodes.OK;
    }
}
