package io.gq.core.security;

import io.gq.core.service.Origin;
import java.util.Comparator;

/**
 * One access rule, as in Kafka. The constructor throws INVALID_REQUEST for an invalid one.
 *
 * @param principal {@code User:name}, {@code User:*} or {@code Role:name}
 * @param host the client's IP address, or {@code *}
 */
public record Acl(
        ResourceType resourceType,
        String name,
        PatternType pattern,
        String principal,
        String host,
        Operation operation,
        Permission permission)
        implements Comparable<Acl> {

    public static final String WILDCARD = "*";
    public static final String USER = "User:";
    public static final String ROLE = "Role:";

    private static final int TEXT_MAX = 512;
    private static final Comparator<Acl> ORDER = Comparator.comparing(Acl::principal)
            .thenComparing(Acl::resourceType)
            .thenComparing(Acl::name)
            .thenComparing(Acl::pattern)
            .thenComparing(Acl::host)
            .thenComparing(Acl::operation)
            .thenComparing(Acl::permission);

    public Acl {
        SecurityNames.checkText("resource name", name, 1, TEXT_MAX);
        SecurityNames.checkText("principal", principal, 1, TEXT_MAX);
        if (pattern == PatternType.MATCH) {
            throw SecurityNames.invalid("pattern", pattern.label(), "literal or prefixed");
        }
        if (!(principal.startsWith(USER) || principal.startsWith(ROLE)) || principal.length() == USER.length()) {
            throw SecurityNames.invalid(
                    "principal",
                    principal,
                    "User:NAME, User:* or Role:NAME; an identity provider's user is User:ALIAS:SUBJECT");
        }
        if (resourceType == ResourceType.CLUSTER && !name.equals(Resource.CLUSTER.name())) {
            throw SecurityNames.invalid("cluster name", name, Resource.CLUSTER.name());
        }
        host = host.equals(WILDCARD) ? host : Origin.canonicalAddress(host);
    }

    /** Grants an operation on one resource to a user, from any host. */
    public static Acl allow(String user, Operation operation, Resource resource) {
        return new Acl(
                resource.type(),
                resource.name(),
                PatternType.LITERAL,
                USER + user,
                WILDCARD,
                operation,
                Permission.ALLOW);
    }

    /** Whether the pattern selects a resource of this ACL's type with the given name. */
    public boolean covers(String resourceName) {
        return pattern == PatternType.PREFIXED
                ? resourceName.startsWith(name)
                : name.equals(resourceName) || name.equals(WILDCARD);
    }

    @Override
    public int compareTo(Acl other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return permission.label() + " " + principal + " to " + operation.label() + " "
                + new Resource(resourceType, name) + (pattern == PatternType.PREFIXED ? " (prefix)" : "")
                + (host.equals(WILDCARD) ? "" : " from " + host);
    }
}
