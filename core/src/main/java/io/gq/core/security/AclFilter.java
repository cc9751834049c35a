package io.gq.core.security;

import io.gq.core.service.Origin;
import org.jspecify.annotations.Nullable;

/** Selects ACLs, as in Kafka. A null component matches any value. */
public record AclFilter(
        @Nullable ResourceType resourceType,
        @Nullable String name,
        @Nullable PatternType pattern,
        @Nullable String principal,
        @Nullable String host,
        @Nullable Operation operation,
        @Nullable Permission permission) {

    public static final AclFilter ANY = new AclFilter(null, null, null, null, null, null, null);

    /** Matches this ACL alone. */
    public static AclFilter of(Acl acl) {
        return new AclFilter(
                acl.resourceType(),
                acl.name(),
                acl.pattern(),
                acl.principal(),
                acl.host(),
                acl.operation(),
                acl.permission());
    }

    public boolean matches(Acl acl) {
        return matchesName(acl)
                && (resourceType == null || resourceType == acl.resourceType())
                && (principal == null || principal.equals(acl.principal()))
                && (host == null
                        || host.equals(acl.host())
                        || Origin.parseAddress(host).filter(acl.host()::equals).isPresent())
                && (operation == null || operation == acl.operation())
                && (permission == null || permission == acl.permission());
    }

    private boolean matchesName(Acl acl) {
        if (pattern == PatternType.MATCH) {
            return name == null || acl.covers(name);
        }
        return (pattern == null || pattern == acl.pattern()) && (name == null || name.equals(acl.name()));
    }
}
