package io.gq.core.service;

import io.gq.core.BrokerException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Who calls, and from where. Every call carries one and passes one authorizer.
 *
 * @param type {@link #USER} or {@link #BROKER}
 * @param tokenId empty unless the method is TOKEN
 * @param roles empty unless the method is OIDC; a local user's roles are looked up at each call
 */
public record Principal(
        String type, String name, LoginMethod method, String tokenId, Origin origin, List<String> roles) {

    public static final String USER = "user";
    public static final String BROKER = "broker";

    private static final String ANONYMOUS_NAME = "anonymous";

    public static final Principal ANONYMOUS = anonymous(Origin.UNKNOWN);

    public Principal {
        roles = List.copyOf(roles);
    }

    public Principal(String type, String name, LoginMethod method, String tokenId, Origin origin) {
        this(type, name, method, tokenId, origin, List.of());
    }

    /** The holder of a certificate, or the anonymous user, at an unknown address. */
    public Principal(String type, String name) {
        this(type, name, name.equals(ANONYMOUS_NAME) ? LoginMethod.NONE : LoginMethod.CERTIFICATE, "", Origin.UNKNOWN);
    }

    public static Principal anonymous(Origin origin) {
        return new Principal(USER, ANONYMOUS_NAME, LoginMethod.NONE, "", origin);
    }

    /** The same caller on another connection. */
    public Principal at(Origin other) {
        return new Principal(type, name, method, tokenId, other, roles);
    }

    /** The same caller in a call that only checks a change, which the audit log notes. */
    public Principal inDryRun() {
        return at(origin.forDryRun());
    }

    /** The same caller in a call that is meant only for these objects. */
    public Principal expecting(List<Identity> identities) {
        return identities.isEmpty()
                ? this
                : at(new Origin(origin.listener(), origin.address(), origin.encrypted(), origin.dryRun(), identities));
    }

    /** Lets a service skip a lookup that only {@link #requireExpected} would need. */
    public boolean expects(Identity.Kind kind) {
        return origin.expected().stream().anyMatch(identity -> identity.kind() == kind);
    }

    /**
     * A service calls this with the object that it found for a name, and then acts on that object without resolving the name again.
     *
     * @throws BrokerException CONFLICT if the call is meant for another object with that name
     */
    public void requireExpected(Identity found) {
        if (expectedIds(found.kind(), found.name()).anyMatch(id -> !id.equals(found.id()))) {
            throw found.replaced();
        }
    }

    /** The id that the call expects, for a service that leaves the comparison to a log command. */
    public Optional<String> expectedId(Identity.Kind kind, String object) {
        return expectedIds(kind, object).findFirst();
    }

    private Stream<String> expectedIds(Identity.Kind kind, String object) {
        return origin.expected().stream()
                .filter(expected -> expected.kind() == kind && expected.name().equals(object))
                .map(Identity::id);
    }

    public boolean isAnonymous() {
        return method == LoginMethod.NONE;
    }

    public boolean isBroker() {
        return type.equals(BROKER);
    }

    @Override
    public String toString() {
        return type + ":" + name;
    }
}
