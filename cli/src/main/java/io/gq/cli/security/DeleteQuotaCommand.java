package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.quota.QuotaKey;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gq-admin delete-quota}. */
@Command(
        name = "delete-quota",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Remove all rate limits of a user, client id or address.",
            "The default quota applies afterwards, if there is one. It succeeds even if there was no quota."
        })
@CommandHelp(subject = Subject.SECURITY, examples = "gq-admin delete-quota --user alice")
public final class DeleteQuotaCommand extends SecurityCommand {
    @Mixin
    QuotaOptions selection = new QuotaOptions();

    public DeleteQuotaCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        QuotaEntity entity = selection.entity();
        security.alterQuota(
                entity,
                Map.of(),
                Arrays.stream(QuotaKey.values()).map(QuotaKey::label).collect(Collectors.toSet()));
        done(
                QuotaOptions.json(new Quota(entity, Map.of())),
                QuotaOptions.describe(entity) + " now has no quota of its own");
        return ExitCodes.OK;
    }
}
