package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.GroupSettings;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.core.service.KafkaGroupService;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks the caller's permissions for the group and its topics, and hides the topics that the caller may not describe. A topic's owner
 * may also see the share groups that hold it, and delete those that hold no other user's topic.
 */
record AuthorizedKafkaGroups(Permissions permissions, KafkaGroupService service) implements KafkaGroupService {

    @Override
    public NodeId coordinator(Principal principal, String group) {
        permissions.checkDescribeGroup(principal, group);
        return service.coordinator(principal, group);
    }

    @Override
    public CompletableFuture<HeartbeatResult> heartbeat(Principal principal, Heartbeat heartbeat) {
        permissions.checkGroup(principal, Operation.READ, heartbeat.group());
        if (heartbeat.topics() != null) {
            heartbeat
                    .topics()
                    .forEach(topic -> permissions.check(principal, Operation.DESCRIBE, TopicSpec.named(topic)));
        }
        return service.heartbeat(principal, heartbeat)
                .thenApply(all -> all.assignment() == null
                        ? all
                        : new HeartbeatResult(all.epoch(), all.interval(), visible(principal, all.assignment())));
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> commit(
            Principal principal, ClassicGroupService.Membership member, List<GroupService.Offset> offsets) {
        permissions.checkGroup(principal, Operation.READ, member.group());
        return permissions.commitPermitted(
                principal, offsets, permitted -> service.commit(principal, member, permitted));
    }

    @Override
    public CompletableFuture<List<GroupService.Offset>> committed(Principal principal, String group) {
        permissions.checkGroup(principal, Operation.DESCRIBE, group);
        return service.committed(principal, group)
                .thenApply(all -> permissions.visible(principal, all, GroupService.Offset::name));
    }

    @Override
    public CompletableFuture<Set<TopicId>> deleteOffsets(
            Principal principal, String group, List<GroupService.Partitions> partitions) {
        permissions.checkGroup(principal, Operation.DELETE, group);
        partitions.forEach(topic -> permissions.checkFetch(principal, topic.topic()));
        return service.deleteOffsets(principal, group, partitions);
    }

    @Override
    public CompletableFuture<GroupView> describe(Principal principal, String group) {
        permissions.checkDescribeGroup(principal, group);
        return service.describe(principal, group).thenApply(view -> visible(principal, view));
    }

    @Override
    public CompletableFuture<List<GroupView>> listRecentlyLed(Principal principal) {
        return service.listRecentlyLed(principal).thenApply(all -> listed(principal, all));
    }

    @Override
    public List<GroupView> list(Principal principal) {
        return listed(principal, service.list(principal));
    }

    private List<GroupView> listed(Principal principal, List<GroupView> all) {
        return all.stream()
                .filter(group -> permissions
                        .authorizer()
                        .allowsOrOwns(
                                principal,
                                Operation.DESCRIBE,
                                Resource.group(group.name()),
                                permissions.heldByShareGroup(group.name())))
                .map(view -> visible(principal, view))
                .toList();
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String group) {
        Authorizer authorizer = permissions.authorizer();
        boolean ownsAll = permissions.names().shareGroup(group).stream()
                .allMatch(queue -> queue.held().stream().anyMatch(topic -> authorizer.owns(principal, topic)));
        permissions.checkOwnerMayDelete(principal, group, queue -> ownsAll);
        authorizer.checkOrOwns(
                principal,
                Operation.DELETE,
                Resource.group(group),
                ownsAll ? permissions.heldByShareGroup(group) : List.of());
        return service.delete(principal, group);
    }

    @Override
    public GroupSettings settings(Principal principal, String group) {
        permissions.checkGroup(principal, Operation.DESCRIBE_CONFIGS, group);
        return service.settings(principal, group);
    }

    @Override
    public CompletableFuture<Void> alterSettings(
            Principal principal, String group, Map<String, String> set, List<String> unset, boolean validateOnly) {
        permissions.checkGroupSettings(validateOnly ? principal.inDryRun() : principal, group, set);
        return service.alterSettings(principal, group, set, unset, validateOnly);
    }

    private GroupView visible(Principal principal, GroupView view) {
        List<GroupView.Member> members = view.members().stream()
                .map(m -> new GroupView.Member(
                        m.id(),
                        m.instance(),
                        m.consumer(),
                        m.epoch(),
                        m.subscription(),
                        visible(principal, m.owned()),
                        visible(principal, m.target()),
                        m.metadata(),
                        m.assignment()))
                .toList();
        return new GroupView(
                view.name(), view.type(), view.state(), view.protocolType(), view.assignor(), view.epoch(), members);
    }

    private List<GroupService.Assigned> visible(Principal principal, List<GroupService.Assigned> assigned) {
        return permissions.visible(principal, assigned, GroupService.Assigned::name);
    }
}
