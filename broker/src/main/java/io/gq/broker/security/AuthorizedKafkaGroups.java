package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.GroupSettings;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.core.service.KafkaGroupService;
import io.gq.core.service.Principal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Checks the caller's permissions for the group. Those for its topics are checked with each fetch. */
record AuthorizedKafkaGroups(Permissions permissions, KafkaGroupService service) implements KafkaGroupService {

    @Override
    public NodeId coordinator(Principal principal, String group) {
        permissions.checkGroup(principal, Operation.DESCRIBE, group);
        return service.coordinator(principal, group);
    }

    @Override
    public CompletableFuture<HeartbeatResult> heartbeat(Principal principal, Heartbeat heartbeat) {
        permissions.checkGroup(principal, Operation.FETCH, heartbeat.group());
        return service.heartbeat(principal, heartbeat);
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> commit(
            Principal principal, ClassicGroupService.Membership member, List<GroupService.Offset> offsets) {
        permissions.checkGroup(principal, Operation.FETCH, member.group());
        return service.commit(principal, member, offsets);
    }

    @Override
    public CompletableFuture<List<GroupService.Offset>> committed(Principal principal, String group) {
        permissions.checkGroup(principal, Operation.DESCRIBE, group);
        return service.committed(principal, group);
    }

    @Override
    public CompletableFuture<Set<TopicId>> deleteOffsets(
            Principal principal, String group, List<GroupService.Partitions> partitions) {
        permissions.checkGroup(principal, Operation.DELETE_GROUP, group);
        return service.deleteOffsets(principal, group, partitions);
    }

    @Override
    public CompletableFuture<GroupView> describe(Principal principal, String group) {
        permissions.checkGroup(principal, Operation.DESCRIBE, group);
        return service.describe(principal, group);
    }

    @Override
    public List<GroupView> list(Principal principal) {
        return service.list(principal).stream()
                .filter(group ->
                        permissions.authorizer().allows(principal, Operation.DESCRIBE, Resource.group(group.name())))
                .toList();
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String group) {
        permissions.checkGroup(principal, Operation.DELETE_GROUP, group);
        return service.delete(principal, group);
    }

    @Override
    public GroupSettings settings(Principal principal, String group) {
        permissions.checkGroup(principal, Operation.DESCRIBE, group);
        return service.settings(principal, group);
    }

    @Override
    public CompletableFuture<Void> alterSettings(
            Principal principal, String group, Map<String, String> set, List<String> unset, boolean validateOnly) {
        permissions.checkGroup(principal, Operation.ALTER_GROUP, group);
        return service.alterSettings(principal, group, set, unset, validateOnly);
    }
}
