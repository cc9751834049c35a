package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.ByteSize;
import io.gq.core.security.Tenant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin set-tenant}. */
@Command(
        name = "set-tenant",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Create a tenant or change its limits.",
            "A tenant owns the topics, groups and users whose names start with its name and a dot. A limit of 0 means unlimited, and limits that you omit stay as they are."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = "gq-admin set-tenant acme --max-topics 20 --max-partitions 100 --max-bytes 50GB")
public final class SetTenantCommand extends SecurityCommand {
    @Parameters(paramLabel = "NAME", description = "Tenant name.")
    String name = "";

    @Option(names = "--max-topics", paramLabel = "N", description = "Maximum number of topics.")
    @Nullable
    Integer topicsMax;

    @Option(names = "--max-partitions", paramLabel = "N", description = "Maximum number of partitions in all topics.")
    @Nullable
    Integer partitionsMax;

    @Option(
            names = "--max-bytes",
            paramLabel = "SIZE",
            description = "Maximum size of all topics, counting one replica.")
    @Nullable
    ByteSize bytesMax;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public SetTenantCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        Optional<Tenant> existing = security.tenants().stream()
                .filter(tenant -> tenant.name().equals(name))
                .findFirst();
        Tenant before = existing.orElseGet(() -> new Tenant(name, 0, 0, 0));
        Tenant tenant = new Tenant(
                name,
                Objects.requireNonNullElse(topicsMax, before.topicsMax()),
                Objects.requireNonNullElse(partitionsMax, before.partitionsMax()),
                bytesMax == null ? before.bytesMax() : bytesMax.bytes());
        if (dryRun.requested()) {
            rehearse(dry -> dry.putTenant(tenant));
            return planned(new Change((existing.isPresent() ? "change" : "create") + " tenant " + name)
                    .with("max-topics " + tenant.topicsMax() + ", max-partitions " + tenant.partitionsMax()
                            + ", max-bytes " + tenant.bytesMax()));
        }
        security.putTenant(tenant);
        done(
                ListTenantsCommand.json(tenant),
                existing.isPresent()
                        ? "changed tenant " + name
                        : "created tenant " + name + ", which owns the names that start with " + tenant.prefix());
        return ExitCodes.OK;
    }
}
