package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.security.Tenant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        List<Map<String, Object>> all = new ArrayList<>();
        security.tenantUsage().forEach((tenant, usage) -> {
            table.row(
                    tenant.name(),
                    share(usage.topics(), tenant.topicsMax()),
                    share(usage.partitions(), tenant.partitionsMax()),
                    share(usage.bytes(), tenant.bytesMax()));
            Map<String, Object> json = json(tenant);
            json.put("topics", usage.topics());
            json.put("partitions", usage.partitions());
            json.put("bytes", usage.bytes());
            all.add(json);
        });
        reply(all, table.text());
        return ExitCodes.OK;
    }

    static Map<String, Object> json(Tenant tenant) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", tenant.name());
        json.put("topicsMax", tenant.topicsMax());
        json.put("partitionsMax", tenant.partitionsMax());
        json.put("bytesMax", tenant.bytesMax());
        return json;
    }

    private static String share(long used, long max) {
        return max == 0 ? Long.toString(used) : used + " of " + max;
    }
}
