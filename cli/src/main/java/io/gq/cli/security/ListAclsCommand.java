package io.gq.cli.security;

import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Security;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.Resource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gq-admin list-acls}. */
@Command(
        name = "list-acls",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List ACLs.",
            "With resources, it lists every ACL that applies to one of them, including prefixes and wildcards."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin list-acls", "gq-admin list-acls alice --topic orders"})
public final class ListAclsCommand extends SecurityCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "PRINCIPAL",
            description = "Show only the ACLs that name this user, or Role:NAME.")
    @Nullable
    String principal;

    @Mixin
    AclOptions selection = new AclOptions();

    public ListAclsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        List<Resource> resources = selection.resources();
        AclFilter filter = new AclFilter(
                null, null, null, principal == null ? null : AclOptions.principal(principal), null, null, null);
        List<Acl> acls = security.acls(filter).stream()
                .filter(acl -> resources.isEmpty()
                        || resources.stream()
                                .anyMatch(resource ->
                                        resource.type() == acl.resourceType() && acl.covers(resource.name())))
                .toList();
        reply(AclOptions.json(acls), AclOptions.text(acls));
        return ExitCodes.OK;
    }
}
