package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.GroupService;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicSpec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Consumer groups, for callers who may do what they ask to the group they name. What members read is asked again with each fetch. */
record AuthorizedGroups(Permissions permissions, GroupService service) implements GroupService {

    /** A pattern may match topics that the caller must not learn of, so the assignment is filtered. */
    @Override
    public CompletableFuture<Assignment> heartbeat(Principal principal, Heartbeat heartbeat) {
        check(principal, Operation.READ, heartbeat.group());
        heartbeat.subscription().stream()
                .flatMap(subscription -> subscription.topics().stream())
                .forEach(topic -> permissions.check(principal, Operation.DESCRIBE, TopicSpec.named(topic)));
        CompletableFuture<Assignment> assigned = service.heartbeat(principal, heartbeat);
        return Permissions.cancelling(
                assigned.thenApply(all ->
                        new Assignment(all.epoch(), permissions.visible(principal, all.partitions(), Assigned::name))),
                assigned);
    }

    @Override
    public CompletableFuture<Void> leave(Principal principal, String group, String member) {
        check(principal, Operation.READ, group);
        return service.leave(principal, group, member);
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> commit(
            Principal principal, String group, String member, int epoch, List<Offset> offsets) {
        check(principal, Operation.READ, group);
        return permissions.commitPermitted(
                principal, offsets, permitted -> service.commit(principal, group, member, epoch, permitted));
    }

    @Override
    public CompletableFuture<List<Offset>> committed(Principal principal, String group) {
        check(principal, Operation.DESCRIBE, group);
        return service.committed(principal, group).thenApply(all -> permissions.visible(principal, all, Offset::name));
    }

    @Override
    public CompletableFuture<Description> describe(Principal principal, String group) {
        check(principal, Operation.DESCRIBE, group);
        return service.describe(principal, group)
                .thenApply(all -> new Description(
                        all.group(),
                        all.epoch(),
                        all.rebalancing(),
                        all.members().stream()
                                .map(m -> new Member(
                                        m.id(),
                                        m.instance(),
                                        m.consumer(),
                                        m.subscription(),
                                        m.session(),
                                        permissions.visible(principal, m.partitions(), MemberPartition::name)))
                                .toList(),
                        permissions.visible(principal, all.offsets(), Offset::name)));
    }

    @Override
    public CompletableFuture<List<Listed>> list(Principal principal, List<Integer> shards) {
        return service.list(principal, shards)
                .thenApply(groups -> groups.stream()
                        .filter(group -> permissions
                                .authorizer()
                                .allows(principal, Operation.DESCRIBE, Resource.group(group.group())))
                        .toList());
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String group) {
        check(principal, Operation.DELETE, group);
        if (!principal.expects(Identity.Kind.GROUP)) {
            return service.delete(principal, group);
        }
        return service.describe(principal, group)
                .thenCompose(found -> service.delete(expectingAll(principal, found), group));
    }

    /** The caller has seen only the offsets that it may describe, whereas the coordinator compares all of them. */
    private Principal expectingAll(Principal principal, Description found) {
        if (!found.members().isEmpty()) {
            return principal; // the members are the more useful reason to reject it
        }
        principal.requireExpected(
                Identity.ofGroup(found.group(), permissions.visible(principal, found.offsets(), Offset::name)));
        return principal.expecting(List.of(Identity.ofGroup(found.group(), found.offsets())));
    }

    private void check(Principal principal, Operation operation, String group) {
        permissions.checkGroup(principal, operation, group);
    }
}
