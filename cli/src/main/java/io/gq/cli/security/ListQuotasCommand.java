package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.security.Quota;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code gq-admin list-quotas}. */
@Command(
        name = "list-quotas",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "List the rate limits of users, client ids and addresses.")
@CommandHelp(subject = Subject.SECURITY, examples = "gq-admin list-quotas")
public final class ListQuotasCommand extends SecurityCommand {
    public ListQuotasCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        List<Quota> quotas = security.quotas();
        reply(quotas.stream().map(QuotaOptions::json).toList(), QuotaOptions.text(quotas));
        return ExitCodes.OK;
    }
}
