package io.gq.controller.image;

import io.gq.core.security.Acl;
import io.gq.core.security.PatternType;
import io.gq.core.security.Resource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The ACLs of one principal. The cost of a lookup depends on the number of distinct prefix lengths, not of ACLs. Immutable. */
final class PrincipalAcls {

    private final List<Acl> acls;
    /** Built on first use, so that replaying a long log builds no index for the images in between. */
    private volatile @Nullable Index index;

    PrincipalAcls(SortedSet<Acl> acls) {
        this.acls = List.copyOf(acls);
    }

    List<Acl> all() {
        return acls;
    }

    /** Adds the ACLs whose pattern selects the resource. */
    void collect(Resource resource, List<Acl> found) {
        Index present = index;
        if (present == null) {
            present = new Index(acls);
            index = present;
        }
        found.addAll(present.literal.getOrDefault(resource, List.of()));
        found.addAll(present.literal.getOrDefault(new Resource(resource.type(), Acl.WILDCARD), List.of()));
        for (int length : present.prefixLengths) {
            if (length <= resource.name().length()) {
                Resource prefix = new Resource(resource.type(), resource.name().substring(0, length));
                found.addAll(present.prefixed.getOrDefault(prefix, List.of()));
            }
        }
    }

    private static final class Index {
        private final Map<Resource, List<Acl>> literal = new HashMap<>();
        private final Map<Resource, List<Acl>> prefixed = new HashMap<>();
        private final int[] prefixLengths;

        Index(List<Acl> acls) {
            for (Acl acl : acls) {
                (acl.pattern() == PatternType.PREFIXED ? prefixed : literal)
                        .computeIfAbsent(new Resource(acl.resourceType(), acl.name()), key -> new ArrayList<>(1))
                        .add(acl);
            }
            prefixLengths = prefixed.keySet().stream()
                    .mapToInt(key -> key.name().length())
                    .distinct()
                    .toArray();
        }
    }
}
