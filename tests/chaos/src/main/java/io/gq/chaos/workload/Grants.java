package io.gq.chaos.workload;

import io.gq.client.GqException;
import io.gq.client.admin.Security;
import io.gq.client.internal.SecurityCodec;
import io.gq.core.ErrorCode;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.Operation;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import io.gq.core.security.Token;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.SecureCluster;
import io.gq.proto.v1.SecurityGrpc;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Lets new users read a topic, and withdraws that permission in each of the ways that an administrator can. */
final class Grants {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    enum Withdrawal {
        DELETE_USER,
        DISABLE_USER,
        REVOKE_TOKEN,
        DELETE_ACL,
        DENY
    }

    record Grant(String user, Token.Issued token, Withdrawal withdrawal) {}

    private final List<FixtureBroker> brokers;
    private final Security security;
    private final String topic;

    Grants(SecureCluster secure, String topic) {
        this.brokers = secure.cluster().brokers();
        this.security = secure.admin().security().within(TIMEOUT);
        this.topic = topic;
    }

    /** Returns empty if a step failed. That user is never used, because the step may still take effect. */
    Optional<Grant> grant(long number) {
        Withdrawal withdrawal = Withdrawal.values()[(int) (number % Withdrawal.values().length)];
        String user = "guest-" + number + "-" + withdrawal;
        try {
            security.createUser(User.named(user));
            Token.Issued token = security.createToken(user, "", Duration.ZERO);
            // The SDK retries, and an earlier attempt that arrives after the withdrawal would grant the permission
            // again.
            try (RawClient client = brokers.get((int) (number % brokers.size())).connect()) {
                var unused = SecurityGrpc.newBlockingStub(client.channel())
                        .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .createAcls(SecurityCodec.acls(List.of(acl(user, Permission.ALLOW))));
            }
            return Optional.of(new Grant(user, token, withdrawal));
        } catch (GqException | StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    /** Safe to repeat. */
    void withdraw(Grant grant) {
        String user = grant.user();
        ignoringMissing(() -> {
            switch (grant.withdrawal()) {
                case DELETE_USER -> security.deleteUser(user);
                case DISABLE_USER -> security.alterUser(user, UserChange.disable(true));
                case REVOKE_TOKEN -> security.revokeToken(grant.token().token().id());
                case DELETE_ACL -> security.deleteAcls(List.of(AclFilter.of(acl(user, Permission.ALLOW))));
                case DENY -> security.createAcls(List.of(acl(user, Permission.DENY)));
            }
        });
    }

    private static void ignoringMissing(Runnable removal) {
        try {
            removal.run();
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNKNOWN_USER && e.code() != ErrorCode.UNKNOWN_TOKEN) {
                throw e;
            }
        }
    }

    private Acl acl(String user, Permission permission) {
        Acl read = Acl.allow(user, Operation.READ, Resource.topic(topic));
        return new Acl(
                read.resourceType(),
                read.name(),
                read.pattern(),
                read.principal(),
                read.host(),
                read.operation(),
                permission);
    }
}
