package io.gq.broker.security;

import io.gq.core.security.Operation;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.Principal;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Checks that the caller may consume as a member of the group. */
record AuthorizedClassicGroups(Permissions permissions, ClassicGroupService service) implements ClassicGroupService {

    @Override
    public String reserveMemberId(Principal principal, Join join) {
        permissions.checkGroup(principal, Operation.READ, join.group());
        return service.reserveMemberId(principal, join);
    }

    @Override
    public CompletableFuture<Joined> join(Principal principal, Join join) {
        permissions.checkGroup(principal, Operation.READ, join.group());
        return service.join(principal, join);
    }

    @Override
    public CompletableFuture<ByteBuffer> sync(
            Principal principal, Membership member, String type, String protocol, Map<String, ByteBuffer> assignments) {
        permissions.checkGroup(principal, Operation.READ, member.group());
        return service.sync(principal, member, type, protocol, assignments);
    }

    @Override
    public CompletableFuture<Void> heartbeat(Principal principal, Membership member) {
        permissions.checkGroup(principal, Operation.READ, member.group());
        return service.heartbeat(principal, member);
    }

    @Override
    public CompletableFuture<Void> leave(Principal principal, String group, String member, String instance) {
        permissions.checkGroup(principal, Operation.READ, group);
        return service.leave(principal, group, member, instance);
    }
}
