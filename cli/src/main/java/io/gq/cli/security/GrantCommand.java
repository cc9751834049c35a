package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.admin.Security;
import io.gq.core.security.Acl;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin grant}. */
@Command(
        name = "grant",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Add ACLs that allow or deny operations.",
            "It adds an ACL for each operation on each resource, and prints them. A producer needs write on the topic. A consumer needs read on the topic, and on its group or queue."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {
            "gq-admin grant alice --operation write --topic orders",
            "gq-admin grant Role:analysts --operation read --topic shop. --group shop. --prefix",
            "gq-admin grant alice --deny --operation all --topic shop.payments"
        })
public final class GrantCommand extends SecurityCommand {

    @Parameters(
            paramLabel = "PRINCIPAL",
            description = "A user's name, Role:NAME, or * for every user who has logged in.")
    String principal = "";

    @Option(
            names = "--operation",
            required = true,
            split = ",",
            paramLabel = "OP",
            description =
                    "read, write, create, delete, alter, describe, describe-configs, alter-configs, idempotent-write or all.")
    List<String> operations = new ArrayList<>();

    @Mixin
    AclOptions selection = new AclOptions();

    @Option(names = "--prefix", description = "Treat the names as prefixes.")
    boolean prefix;

    @Option(names = "--deny", description = "Deny the operations. A denial overrides every grant.")
    boolean deny;

    @Option(
            names = "--host",
            paramLabel = "IP",
            description = "Apply only to clients with this IP address. Default: all.")
    String host = Acl.WILDCARD;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public GrantCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        List<Acl> acls = new ArrayList<>();
        for (Resource resource : selection.resources()) {
            if (resource.name().contains(Acl.WILDCARD)
                    && (prefix || resource.name().length() > 1)) {
                throw new UsageException(
                        "* is a wildcard only as a whole name. To select names by their start, omit it and add --prefix.");
            }
            for (String operation : operations) {
                acls.add(new Acl(
                        resource.type(),
                        resource.name(),
                        AclOptions.pattern(resource, prefix),
                        AclOptions.principal(principal),
                        host,
                        AclOptions.operation(operation),
                        deny ? Permission.DENY : Permission.ALLOW));
            }
        }
        if (acls.isEmpty()) {
            throw new UsageException(
                    "Give at least one of --topic, --group, --queue, --transactional-id and --cluster.");
        }
        if (dryRun.requested()) {
            rehearse(dry -> dry.createAcls(acls));
            return planned(new Change("add ACLs for " + AclOptions.principal(principal))
                    .withNames("ACL", acls.stream().map(AclOptions::summary).toList()));
        }
        security.createAcls(acls);
        reply(AclOptions.json(acls), AclOptions.text(acls));
        return ExitCodes.OK;
    }
}
