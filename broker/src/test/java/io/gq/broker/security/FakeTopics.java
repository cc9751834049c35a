package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Topics that are nothing but names. Not thread-safe. */
public final class FakeTopics implements TopicService {

    private final TreeSet<String> names = new TreeSet<>();

    public FakeTopics(String... names) {
        this.names.addAll(List.of(names));
    }

    /** A topic without partitions; its id follows from its name. */
    public static TopicDescription topic(String name) {
        TopicId id = new TopicId(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
        return new TopicDescription(id, name, Map.of(), Map.of(), List.of(), false, "", Map.of());
    }

    @Override
    public CompletableFuture<TopicDescription> create(Principal principal, NewTopic topic, Duration waitMax) {
        names.add(topic.name());
        return CompletableFuture.completedFuture(topic(topic.name()));
    }

    @Override
    public TopicDescription preview(Principal principal, NewTopic topic) {
        return topic(topic.name());
    }

    @Override
    public CompletableFuture<TopicDescription> addPartitions(
            Principal principal, String topic, int partitions, List<List<NodeId>> placement, Duration waitMax) {
        return CompletableFuture.completedFuture(existing(topic));
    }

    @Override
    public CompletableFuture<TopicDescription> alter(
            Principal principal, String topic, Map<String, String> set, List<String> unset) {
        return CompletableFuture.completedFuture(existing(topic));
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String topic, Duration waitMax) {
        names.remove(existing(topic).name());
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public TopicDescription previewAddPartitions(
            Principal principal, String topic, int partitions, List<List<NodeId>> placement) {
        return existing(topic);
    }

    @Override
    public TopicDescription previewAlter(
            Principal principal, String topic, Map<String, String> set, List<String> unset) {
        return existing(topic);
    }

    @Override
    public Optional<String> nameOf(Principal principal, TopicId id) {
        return names.stream().filter(name -> topic(name).id().equals(id)).findFirst();
    }

    @Override
    public List<TopicDescription> list(Principal principal) {
        return names.stream().map(FakeTopics::topic).toList();
    }

    @Override
    public TopicDescription describe(Principal principal, TopicSpec topic) {
        return existing(topic.name());
    }

    private TopicDescription existing(String name) {
        if (!names.contains(name)) {
            throw new BrokerException(ErrorCode.UNKNOWN_TOPIC, "topic: '" + name + "'");
        }
        return topic(name);
    }
}
