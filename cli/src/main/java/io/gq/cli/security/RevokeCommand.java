package io.gq.cli.security;

import io.gq.cli.support.Change;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqException;
import io.gq.client.admin.Security;
import io.gq.core.ErrorCode;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.Operation;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin revoke}. */
@Command(
        name = "revoke",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Remove ACLs.",
            "It takes the arguments that added the ACLs, prints the removed ones, and exits with 3 if none matched. Other ACLs may still allow the operation; see list-acls."
        })
@CommandHelp(
        subject = Subject.SECURITY,
        examples = {"gq-admin revoke alice --operation write --topic orders", "gq-admin revoke alice --all"})
public final class RevokeCommand extends SecurityCommand {

    /** Per request. */
    private static final int FILTERS_MAX = 1_000;

    @Parameters(
            paramLabel = "PRINCIPAL",
            description = "A user's name, Role:NAME, or * for every user who has logged in.")
    String principal = "";

    @Option(
            names = "--operation",
            split = ",",
            paramLabel = "OP",
            description = "Remove only the ACLs for these operations. Default: any.")
    List<String> operations = new ArrayList<>();

    @Mixin
    AclOptions selection = new AclOptions();

    @Option(names = "--prefix", description = "Treat the names as prefixes.")
    boolean prefix;

    @Option(names = "--all", description = "Remove the principal's ACLs on every resource.")
    boolean all;

    @Option(names = "--deny", description = "Remove denials instead of grants.")
    boolean deny;

    @Option(
            names = "--host",
            paramLabel = "IP",
            description = "Remove only the ACLs for this IP address. Default: any.")
    @Nullable
    String host;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public RevokeCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Security security) {
        List<Resource> resources = selection.resources();
        if (all == !resources.isEmpty() || (all && prefix)) {
            throw new UsageException(
                    "Give either --all, or at least one of --topic, --group, --queue, --transactional-id and --cluster.");
        }
        String who = AclOptions.principal(principal);
        Permission permission = deny ? Permission.DENY : Permission.ALLOW;
        List<@Nullable Operation> selected = operations.isEmpty()
                ? Collections.singletonList(null)
                : operations.stream().map(AclOptions::operation).toList();
        List<AclFilter> filters = new ArrayList<>();
        for (Operation operation : selected) {
            if (all) {
                filters.add(new AclFilter(null, null, null, who, host, operation, permission));
            }
            resources.forEach(resource -> filters.add(new AclFilter(
                    resource.type(),
                    resource.name(),
                    AclOptions.pattern(resource, prefix),
                    who,
                    host,
                    operation,
                    permission)));
        }
        if (dryRun.requested()) {
            rehearse(dry -> dry.deleteAcls(filters));
            return planned(change(who, nonEmpty(matching(security, filters))));
        }
        List<Acl> shown = new ArrayList<>();
        confirmation.require(terminal, () -> {
            shown.addAll(nonEmpty(matching(security, filters)));
            return change(who, shown);
        });
        List<Acl> listed = shown.isEmpty() ? matchingIfAllowed(security, filters) : shown;
        List<Acl> removed =
                nonEmpty(listed.isEmpty() ? security.deleteAcls(filters) : deleteExactly(security, listed, filters));
        reply(AclOptions.json(removed), AclOptions.text(removed));
        return ExitCodes.OK;
    }

    /** Unlike the filters, the list matches no later ACL when a request is retried. */
    private static List<Acl> deleteExactly(Security security, List<Acl> acls, List<AclFilter> filters) {
        List<Acl> removed = new ArrayList<>();
        for (int from = 0; from < acls.size(); from += FILTERS_MAX) {
            removed.addAll(security.deleteAcls(acls.stream()
                    .skip(from)
                    .limit(FILTERS_MAX)
                    .map(AclFilter::of)
                    .toList()));
        }
        if (removed.size() == acls.size()) {
            return removed;
        }
        // A response omits both what an earlier attempt has removed, and what the caller may see but not remove.
        Set<Acl> remaining = Set.copyOf(matching(security, filters));
        return acls.stream().filter(acl -> !remaining.contains(acl)).toList();
    }

    /** A caller may be allowed to remove ACLs but not to list them. */
    private static List<Acl> matchingIfAllowed(Security security, List<AclFilter> filters) {
        try {
            return matching(security, filters);
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNAUTHORIZED) {
                throw e;
            }
            return List.of();
        }
    }

    private static List<Acl> matching(Security security, List<AclFilter> filters) {
        return filters.stream()
                .flatMap(filter -> security.acls(filter).stream())
                .distinct()
                .toList();
    }

    private static Change change(String principal, List<Acl> matching) {
        return new Change("remove ACLs of " + principal)
                .withNames("ACL", matching.stream().map(AclOptions::summary).toList());
    }

    private static List<Acl> nonEmpty(List<Acl> matching) {
        if (matching.isEmpty()) {
            throw new GqException(
                    ErrorCode.UNKNOWN_RESOURCE,
                    "No ACL matches, so nothing was removed.",
                    false,
                    false,
                    "see gq-admin list-acls",
                    Duration.ZERO,
                    null);
        }
        return matching;
    }
}
