package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.security.Tenant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code gq-admin list-tenants}. */
@Command(
        name = "list-tenants",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "List tenants with their usage and limits.")
@CommandHelp(subject = Subject.SECURITY, examples = "gq-admin list-tenants")
public final class ListTenantsCommand extends SecurityCommand {
    public ListTenantsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        Table table = new Table("TENANT", "TOPICS", "PARTITIONS", "BYTES");
        List<JsonObject> all = new ArrayList<>();
        security.tenantUsage().forEach((tenant, usage) -> {
            table.row(
                    tenant.name(),
                    share(usage.topics(), tenant.topicsMax()),
                    share(usage.partitions(), tenant.partitionsMax()),
                    share(usage.bytes(), tenant.bytesMax()));
            all.add(json(tenant)
                    .with("topics", usage.topics())
                    .with("partitions", usage.partitions())
                    .with("bytes", usage.bytes()));
        });
        reply(all, table.text());
        return ExitCodes.OK;
    }

    static JsonObject json(Tenant tenant) {
        return JsonObject.of("name", tenant.name())
                .with("topicsMax", tenant.topicsMax())
                .with("partitionsMax", tenant.partitionsMax())
                .with("bytesMax", tenant.bytesMax());
    }

    private static String share(long used, long max) {
        return max == 0 ? Long.toString(used) : used + " of " + max;
    }
}
