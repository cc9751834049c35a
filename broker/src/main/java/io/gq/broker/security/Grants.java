package io.gq.broker.security;

import io.gq.controller.image.Account;
import io.gq.controller.image.SecurityImage;
import io.gq.core.TopicName;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.core.security.Tenant;
import io.gq.core.security.User;
import io.gq.core.service.LoginMethod;
import io.gq.core.service.Principal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one caller may do in enforced mode, according to one image. */
final class Grants {

    /** Ends a name that no ACL has, so that only prefixes and wildcards select it. */
    private static final String UNNAMED = "\0";

    private static final String ANY_USER = Acl.USER + Acl.WILDCARD;

    private final SecurityImage image;
    private final Principal principal;
    /** The name in a certificate or a JWT needs no user record. */
    private final @Nullable User user;

    Grants(SecurityImage image, Principal principal) {
        this.image = image;
        this.principal = principal;
        this.user = principal.isBroker()
                ? null
                : image.account(principal.name()).map(Account::user).orElse(null);
    }

    boolean authenticated() {
        if (user == null) {
            // A certificate must not claim the name of a provider's user.
            LoginMethod needed =
                    image.issuerOf(principal.name()).isPresent() ? LoginMethod.OIDC : LoginMethod.CERTIFICATE;
            return principal.isBroker() || principal.method() == needed;
        }
        return !user.disabled() && (principal.method() != LoginMethod.CERTIFICATE || user.certificateLogin());
    }

    /** Whether the caller is a superuser or holds a broker's certificate. */
    boolean privileged() {
        return principal.isBroker() || (user != null && user.superuser() && authenticated());
    }

    Optional<Tenant> tenant() {
        return privileged() ? Optional.empty() : image.tenantOf(principal.name());
    }

    Optional<Tenant> administeredTenant() {
        return user != null && user.tenantAdmin() && authenticated() ? tenant() : Optional.empty();
    }

    boolean allows(Operation operation, Resource resource) {
        if (!authenticated()) {
            return false;
        }
        // Every group member must find its coordinator.
        if (privileged() || (operation == Operation.DESCRIBE && isInternal(resource))) {
            return true;
        }
        return !isInternal(resource)
                && withinTenant(resource)
                && deciding(operation, resource)
                        .filter(acl -> acl.permission() == Permission.ALLOW)
                        .isPresent();
    }

    /** Returns one of the held topics that the caller owns, if the operation is neither granted nor explicitly denied. */
    Optional<String> asOwner(Operation operation, Resource resource, Collection<String> held) {
        return held.stream()
                .filter(topic -> allows(Operation.DELETE, Resource.topic(topic)))
                .findFirst()
                .filter(topic -> !allows(operation, resource) && !denies(operation, resource));
    }

    boolean denies(Operation operation, Resource resource) {
        return deciding(operation, resource)
                .filter(acl -> acl.permission() == Permission.DENY)
                .isPresent();
    }

    boolean allowsAny(Operation operation, ResourceType type) {
        Stream<String> named = principals().stream()
                .flatMap(name -> image.acls().of(name).stream())
                .filter(acl -> acl.resourceType() == type && acl.permission() == Permission.ALLOW)
                .map(acl -> acl.pattern() == PatternType.PREFIXED ? acl.name() + UNNAMED : acl.name());
        return Stream.concat(Stream.of(tenant().map(Tenant::prefix).orElse("") + UNNAMED), named)
                .anyMatch(name -> allows(operation, new Resource(type, name)));
    }

    /** Why {@link #allows} decides as it does, for the audit log. */
    String reason(Operation operation, Resource resource) {
        if (!authenticated()) {
            return "not logged in";
        }
        if (privileged()) {
            return principal.isBroker() ? "broker" : "superuser";
        }
        if (isInternal(resource)) {
            return "internal topic";
        }
        return withinTenant(resource)
                ? deciding(operation, resource).map(Acl::toString).orElse("no matching ACL")
                : "outside the tenant";
    }

    private boolean withinTenant(Resource resource) {
        return tenant().map(tenant -> resource.type() != ResourceType.CLUSTER && tenant.owns(resource.name()))
                .orElse(true);
    }

    private Optional<Acl> deciding(Operation operation, Resource resource) {
        return image.acls().deciding(principals(), principal.origin().address(), operation, resource);
    }

    private List<String> principals() {
        List<String> names = new ArrayList<>();
        names.add(Acl.USER + principal.name());
        names.add(ANY_USER);
        (user == null ? principal.roles() : user.roles()).forEach(role -> names.add(Acl.ROLE + role));
        return names;
    }

    private static boolean isInternal(Resource resource) {
        return resource.type() == ResourceType.TOPIC && TopicName.isInternal(resource.name());
    }
}
