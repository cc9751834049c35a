package io.gq.cli.move;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.client.admin.ReplicaMove;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code gq-admin list-moves}. */
@Command(
        name = "list-moves",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "List unfinished replica moves with their progress.")
@CommandHelp(subject = Subject.CLUSTER, examples = "gq-admin list-moves")
public final class ListMovesCommand extends AdminCommand {

    public ListMovesCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        List<ReplicaMove> moves = admin.moves().list();
        reply(moves.stream().map(MoveText::json).toList(), MoveText.table(moves));
        return ExitCodes.OK;
    }
}
