package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.quota.QuotaKey;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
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

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public DeleteQuotaCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        QuotaEntity entity = selection.entity();
        Set<String> limits =
                Arrays.stream(QuotaKey.values()).map(QuotaKey::label).collect(Collectors.toSet());
        if (dryRun.requested()) {
            rehearse(dry -> dry.alterQuota(entity, Map.of(), limits));
            return planned(change(security, entity));
        }
        pins().quota(entity); // also without a prompt, so that a retry spares limits that were set meanwhile
        confirmation.require(terminal, () -> change(security, entity));
        security.alterQuota(entity, Map.of(), limits);
        done(
                QuotaOptions.json(new Quota(entity, Map.of())),
                QuotaOptions.describe(entity) + " now has no quota of its own");
        return ExitCodes.OK;
    }

    private static Change change(Security security, QuotaEntity entity) {
        Change change = new Change("delete the quota of " + QuotaOptions.describe(entity));
        return change.lookUp(
                "The quota",
                () -> security.quotas().stream()
                        .filter(quota -> quota.entity().equals(entity))
                        .forEach(quota -> QuotaOptions.addLimits(change, quota)));
    }
}
