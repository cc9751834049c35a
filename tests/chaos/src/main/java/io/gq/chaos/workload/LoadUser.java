package io.gq.chaos.workload;

import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.Token;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SecureCluster;
import java.time.Duration;
import java.util.stream.Stream;

/** The user of all workloads in a secure run. It is no superuser, so that the brokers evaluate ACLs for its requests. */
public final class LoadUser {

    private static final String NAME = "load";

    private LoadUser() {}

    /** Configures brokers with TLS and enforced security, and starts none. */
    public static SecureCluster secure(ClusterFixture.Builder builder) {
        try {
            return SecureCluster.build(builder);
        } catch (Exception e) {
            throw new IllegalStateException("The certificates could not be created: " + e, e);
        }
    }

    /**
     * Creates the user, and the token with which the cluster's clients log in from now on. They reconnect so often that
     * hashing a password for each connection would starve the brokers.
     */
    public static void create(SecureCluster secure) {
        secure.createUser(
                NAME,
                Stream.of(
                                Resource.CLUSTER,
                                Resource.topic(Acl.WILDCARD),
                                Resource.group(Acl.WILDCARD),
                                Resource.transactionalId(Acl.WILDCARD))
                        .map(resource -> Acl.allow(NAME, Operation.ALL, resource))
                        .toArray(Acl[]::new));
        Token.Issued token = secure.admin().security().createToken(NAME, "", Duration.ZERO);
        secure.awaitPropagation();
        secure.logInWith(token);
    }
}
