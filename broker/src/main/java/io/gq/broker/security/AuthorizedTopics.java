package io.gq.broker.security;

import io.gq.controller.NewTopic;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.security.Operation;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Topics, for callers who may do what they ask to the topic they name. */
record AuthorizedTopics(Permissions permissions, TopicService service) implements TopicService {

    @Override
    public CompletableFuture<TopicDescription> create(Principal principal, NewTopic topic, Duration waitMax) {
        permissions.checkCreate(principal, topic.name());
        return service.create(principal, topic, waitMax);
    }

    @Override
    public TopicDescription preview(Principal principal, NewTopic topic) {
        permissions.checkCreate(principal.inDryRun(), topic.name());
        return service.preview(principal, topic);
    }

    @Override
    public CompletableFuture<TopicDescription> addPartitions(
            Principal principal, String topic, int partitions, List<List<NodeId>> placement, Duration waitMax) {
        check(principal, Operation.ALTER, topic);
        return service.addPartitions(principal, topic, partitions, placement, waitMax);
    }

    @Override
    public CompletableFuture<TopicDescription> alter(
            Principal principal, String topic, Map<String, String> set, List<String> unset) {
        check(principal, Operation.ALTER_CONFIGS, topic);
        return service.alter(principal, topic, set, unset);
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String topic, Duration waitMax) {
        check(principal, Operation.DELETE, topic);
        return service.delete(principal, topic, waitMax);
    }

    @Override
    public TopicDescription previewAddPartitions(
            Principal principal, String topic, int partitions, List<List<NodeId>> placement) {
        check(principal.inDryRun(), Operation.ALTER, topic);
        return service.previewAddPartitions(principal, topic, partitions, placement);
    }

    @Override
    public TopicDescription previewAlter(
            Principal principal, String topic, Map<String, String> set, List<String> unset) {
        check(principal.inDryRun(), Operation.ALTER_CONFIGS, topic);
        return service.previewAlter(principal, topic, set, unset);
    }

    @Override
    public Optional<String> nameOf(Principal principal, TopicId id) {
        Optional<String> name = service.nameOf(principal, id);
        name.ifPresent(topic -> check(principal, Operation.DESCRIBE, topic));
        return name;
    }

    @Override
    public List<TopicDescription> list(Principal principal) {
        return service.list(principal).stream()
                .filter(topic -> permissions.allows(principal, Operation.DESCRIBE, topic.name()))
                .toList();
    }

    @Override
    public TopicDescription describe(Principal principal, TopicSpec topic) {
        permissions.check(principal, Operation.DESCRIBE, topic);
        return service.describe(principal, topic);
    }

    private void check(Principal principal, Operation operation, String topic) {
        permissions.check(principal, operation, TopicSpec.named(topic));
    }
}
