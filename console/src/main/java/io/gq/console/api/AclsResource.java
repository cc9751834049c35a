package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.KafkaCoded;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.core.security.SecurityAdminService;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists, adds and removes ACLs. */
record AclsResource(Cluster cluster) {

    private static final int ITEMS_MAX = 1_000;

    record View(
            @Nullable String principal,
            @Nullable String permission,
            @Nullable String operation,
            @Nullable String resourceType,
            @Nullable String name,
            @Nullable String pattern,
            @Nullable String host) {

        static View of(Acl acl) {
            return new View(
                    acl.principal(),
                    acl.permission().label(),
                    acl.operation().label(),
                    acl.resourceType().label(),
                    acl.name(),
                    acl.pattern().label(),
                    acl.host());
        }

        Acl acl() {
            ResourceType type =
                    named(ResourceType.class, "resource_type", Inputs.required("resource_type", resourceType));
            return new Acl(
                    type,
                    type == ResourceType.CLUSTER
                            ? requireNonNullElse(name, Resource.CLUSTER.name())
                            : Inputs.required("name", name),
                    named(PatternType.class, "pattern", requireNonNullElse(pattern, "literal")),
                    Inputs.required("principal", principal),
                    requireNonNullElse(host, Acl.WILDCARD),
                    named(Operation.class, "operation", Inputs.required("operation", operation)),
                    named(Permission.class, "permission", requireNonNullElse(permission, "allow")));
        }

        /** Unique, sorted by principal, and searchable by every field. */
        String key() {
            return String.join("\t", principal, resourceType, name, pattern, host, operation, permission);
        }
    }

    private record Items(@Nullable List<View> items) {}

    private record Deleted(long deleted) {}

    void register(Routes routes) {
        routes.get("/acls", this::list, "limit", "after", "q", "principal", "resource_type", "resource");
        routes.change(
                "POST", "/acls", request -> admin().createAcls(request.principal(), withoutGlobs(items(request))));
        routes.change(
                "POST",
                "/acls/delete",
                request -> admin().deleteAcls(
                                request.principal(),
                                items(request).stream()
                                        .distinct()
                                        .map(AclFilter::of)
                                        .toList())
                        .thenApply(deleted -> new Deleted(
                                deleted.stream().mapToLong(List::size).sum())));
    }

    private SecurityAdminService admin() {
        return cluster.backend().security().admin();
    }

    private CompletableFuture<?> list(Request request) {
        String type = request.query("resource_type");
        String resource = request.query("resource");
        AclFilter filter = new AclFilter(
                type == null ? null : named(ResourceType.class, "resource_type", type),
                resource,
                resource == null ? null : PatternType.MATCH,
                request.query("principal"),
                null,
                null,
                null);
        return completedFuture(Page.byName(
                request,
                admin().acls(request.principal(), filter).stream().map(View::of).toList(),
                View::key));
    }

    private static List<Acl> items(Request request) {
        List<View> items = Inputs.required("items", request.body(Items.class).items());
        Inputs.range("number of items", items.size(), 1, ITEMS_MAX);
        List<Acl> acls = new ArrayList<>();
        for (View item : items) {
            try {
                acls.add(item.acl());
            } catch (BrokerException e) {
                throw Failures.inItem(acls.size(), e);
            }
        }
        return acls;
    }

    /** Such an ACL would match no topic, which is dangerous if it denies. It can still be listed and removed. */
    private static List<Acl> withoutGlobs(List<Acl> acls) {
        for (Acl acl : acls) {
            if (acl.name().endsWith(Acl.WILDCARD)
                    && (acl.name().length() > 1 || acl.pattern() == PatternType.PREFIXED)) {
                throw Failures.invalid("name", acl.name(), "* alone, or a prefix without * and the pattern prefixed");
            }
        }
        return acls;
    }

    private static <E extends Enum<E> & KafkaCoded> E named(Class<E> type, String field, String label) {
        List<String> labels = Stream.of(type.getEnumConstants())
                .map(constant -> constant.label())
                .toList();
        return type.getEnumConstants()[labels.indexOf(Inputs.oneOf(field, label, labels))];
    }
}
