package io.gq.broker.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.Principal;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Routes the classic protocol to the group's shard. */
public record ShardedClassicGroups(ShardedGroupService shards) implements ClassicGroupService {

    @Override
    public String reserveMemberId(Principal principal, Join join) {
        return shards.coordinator(join.group()).reserveMemberId(join);
    }

    @Override
    public CompletableFuture<Joined> join(Principal principal, Join join) {
        return shards.at(join.group(), coordinator -> coordinator.join(join));
    }

    @Override
    public CompletableFuture<ByteBuffer> sync(
            Principal principal, Membership member, String type, String protocol, Map<String, ByteBuffer> assignments) {
        return shards.at(member.group(), coordinator -> coordinator.sync(member, type, protocol, assignments));
    }

    @Override
    public CompletableFuture<Void> heartbeat(Principal principal, Membership member) {
        return shards.at(member.group(), coordinator -> {
            coordinator.heartbeat(member);
            return completedFuture(null);
        });
    }

    @Override
    public CompletableFuture<Void> leave(Principal principal, String group, String member, String instance) {
        return shards.at(group, coordinator -> coordinator.leave(group, member, instance));
    }
}
