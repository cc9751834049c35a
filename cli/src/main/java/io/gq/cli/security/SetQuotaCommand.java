package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.admin.Security;
import io.gq.core.ByteSize;
import io.gq.core.quota.QuotaKey;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gq-admin set-quota}. */
@Command(
        name = "set-quota",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Limit the byte, request or connection rate of a user.",
            "Each broker applies the rates separately. A rate of 0 removes that limit, and rates that you omit stay as they are."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {
            "gq-admin set-quota --user alice --producer-byte-rate 1MB",
            "gq-admin set-quota --default-user --request-rate 1000 --connection-creation-rate 10"
        })
public final class SetQuotaCommand extends SecurityCommand {
    @Mixin
    QuotaOptions selection = new QuotaOptions();

    @Option(
            names = "--producer-byte-rate",
            paramLabel = "SIZE",
            description = "Bytes produced per second, such as 10MB.")
    @Nullable
    ByteSize producerByteRate;

    @Option(names = "--consumer-byte-rate", paramLabel = "SIZE", description = "Bytes consumed per second.")
    @Nullable
    ByteSize consumerByteRate;

    @Option(names = "--request-rate", paramLabel = "N", description = "Requests per second.")
    @Nullable
    Double requestRate;

    @Option(names = "--connection-creation-rate", paramLabel = "N", description = "New connections per second.")
    @Nullable
    Double connectionCreationRate;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public SetQuotaCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        QuotaEntity entity = selection.entity();
        Map<String, Double> set = new HashMap<>();
        set.put(QuotaKey.PRODUCER_BYTE_RATE.label(), rate(producerByteRate));
        set.put(QuotaKey.CONSUMER_BYTE_RATE.label(), rate(consumerByteRate));
        set.put(QuotaKey.REQUEST_RATE.label(), requestRate);
        set.put(QuotaKey.CONNECTION_CREATION_RATE.label(), connectionCreationRate);
        set.values().removeIf(Objects::isNull);
        if (set.isEmpty()) {
            throw new UsageException("Give at least one rate, such as --producer-byte-rate 1MB.");
        }
        Set<String> unset = new HashSet<>(set.keySet());
        set.values().removeIf(rate -> rate == 0);
        unset.removeAll(set.keySet());
        if (dryRun.requested()) {
            rehearse(dry -> dry.alterQuota(entity, set, unset));
            Change change = new Change("change the quota of " + QuotaOptions.describe(entity));
            QuotaOptions.addLimits(change, new Quota(entity, set));
            return planned(
                    change.withNames("removed limit", unset.stream().sorted().toList()));
        }
        security.alterQuota(entity, set, unset);
        Map<String, Object> json = QuotaOptions.json(new Quota(entity, set));
        json.put("removed", unset.stream().sorted().toList());
        done(json, "changed the quota of " + QuotaOptions.describe(entity));
        return ExitCodes.OK;
    }

    private static @Nullable Double rate(@Nullable ByteSize size) {
        return size == null ? null : Double.valueOf((double) size.bytes());
    }
}
