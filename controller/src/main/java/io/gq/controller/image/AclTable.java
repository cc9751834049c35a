package io.gq.controller.image;

import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** All ACLs, and Kafka's rules for applying them. A change copies only the ACLs of the principals it concerns. Immutable. */
public final class AclTable {

    public static final AclTable EMPTY = new AclTable(PersistentMap.empty(Comparator.naturalOrder()), 0);

    private final PersistentMap<String, PrincipalAcls> byPrincipal;
    private final int size;

    private AclTable(PersistentMap<String, PrincipalAcls> byPrincipal, int size) {
        this.byPrincipal = byPrincipal;
        this.size = size;
    }

    public int size() {
        return size;
    }

    /** Sorted. */
    public List<Acl> all() {
        return byPrincipal.values().stream()
                .flatMap(acls -> acls.all().stream())
                .toList();
    }

    public List<Acl> of(String principal) {
        PrincipalAcls acls = byPrincipal.get(principal);
        return acls == null ? List.of() : acls.all();
    }

    public AclTable with(List<Acl> added) {
        return change(added, Set::add);
    }

    public AclTable without(List<Acl> removed) {
        return change(removed, Set::remove);
    }

    /**
     * Returns a matching denial, or else a matching grant. Without either, the operation is denied.
     *
     * @param principals all that stand for the caller, such as {@code User:alice}, {@code User:*} and her roles
     */
    public Optional<Acl> deciding(List<String> principals, String host, Operation operation, Resource resource) {
        List<Acl> candidates = new ArrayList<>();
        for (String principal : principals) {
            PrincipalAcls acls = byPrincipal.get(principal);
            if (acls != null) {
                acls.collect(resource, candidates);
            }
        }
        Acl grant = null;
        for (Acl acl : candidates) {
            if ((acl.host().equals(Acl.WILDCARD) || acl.host().equals(host)) && applies(acl, operation)) {
                if (acl.permission() == Permission.DENY) {
                    return Optional.of(acl);
                }
                grant = acl;
            }
        }
        return Optional.ofNullable(grant);
    }

    private static boolean applies(Acl acl, Operation operation) {
        if (acl.operation() == Operation.ALL || acl.operation() == operation) {
            return true;
        }
        return acl.permission() == Permission.ALLOW
                && switch (acl.operation()) {
                    case READ, WRITE, DELETE, ALTER -> operation == Operation.DESCRIBE;
                    case ALTER_CONFIGS -> operation == Operation.DESCRIBE_CONFIGS;
                    default -> false;
                };
    }

    private AclTable change(List<Acl> acls, BiConsumer<Set<Acl>, Acl> edit) {
        Map<String, SortedSet<Acl>> changed = new HashMap<>();
        for (Acl acl : acls) {
            edit.accept(changed.computeIfAbsent(acl.principal(), principal -> new TreeSet<>(of(principal))), acl);
        }
        PersistentMap<String, PrincipalAcls> next = byPrincipal;
        int nextSize = size;
        for (Map.Entry<String, SortedSet<Acl>> entry : changed.entrySet()) {
            nextSize += entry.getValue().size() - of(entry.getKey()).size();
            next = entry.getValue().isEmpty()
                    ? next.without(entry.getKey())
                    : next.with(entry.getKey(), new PrincipalAcls(entry.getValue()));
        }
        return new AclTable(next, nextSize);
    }
}
