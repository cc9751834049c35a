package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.ClusterDescription;
import io.gq.core.service.ClusterService;
import io.gq.core.service.MetadataStatus;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The cluster, without the topics that the caller may not describe. */
record AuthorizedCluster(Permissions permissions, ClusterService service) implements ClusterService {

    @Override
    public Node node(Principal principal) {
        return service.node(principal);
    }

    /** Whoever may connect sees the brokers, as nobody can go on without them. */
    @Override
    public Metadata metadata(Principal principal, String listener, List<String> topics) {
        return permitted(principal, listener, topics, service.metadata(principal, listener, topics));
    }

    @Override
    public Metadata lastKnownMetadata(Principal principal, String listener, List<String> topics) {
        return permitted(principal, listener, topics, service.lastKnownMetadata(principal, listener, topics));
    }

    private Metadata permitted(Principal principal, String listener, List<String> topics, Metadata all) {
        List<TopicMetadata> shown = topics.isEmpty()
                ? all.topics().stream()
                        .filter(topic -> mayDescribe(principal, topic.name()))
                        .toList()
                : all.topics().stream()
                        .map(topic -> topic.name().isEmpty() ? topic : orRefusal(principal, topic))
                        .toList();
        return new Metadata(
                all.clusterId(), all.controller(), all.imageVersion(), brokers(principal, listener, all), shown);
    }

    /** Only callers who may describe the cluster learn the addresses of other listeners, such as Raft's. */
    private List<BrokerDescription> brokers(Principal principal, String listener, Metadata all) {
        if (permissions.authorizer().allows(principal, Operation.DESCRIBE, Resource.CLUSTER)) {
            return all.brokers();
        }
        return all.brokers().stream()
                .map(b -> new BrokerDescription(
                        b.node(),
                        b.incarnation(),
                        b.address(),
                        b.address() == null ? Map.of() : Map.of(listener, b.address()),
                        b.rack(),
                        b.alive(),
                        b.replicas(),
                        b.leaders(),
                        b.version(),
                        b.featureLevel(),
                        b.diskFull(),
                        b.corruptReplicas()))
                .toList();
    }

    private TopicMetadata orRefusal(Principal principal, TopicMetadata topic) {
        BrokerException refusal = permissions.refusal(principal, Operation.DESCRIBE, TopicSpec.named(topic.name()));
        return refusal == null ? topic : new TopicMetadata(topic.name(), null, refusal);
    }

    @Override
    public ClusterDescription describe(Principal principal, String listener) {
        permissions.authorizer().check(principal, Operation.DESCRIBE, Resource.CLUSTER);
        return service.describe(principal, listener);
    }

    @Override
    public Optional<Leader> leader(Principal principal, String listener, TopicSpec topic, int partition) {
        return permissions.allows(principal, Operation.DESCRIBE, topic)
                ? service.leader(principal, listener, topic, partition)
                : Optional.empty();
    }

    @Override
    public List<TopicLeaders> leaders(Principal principal, String listener, List<String> topics) {
        return describable(principal, service.leaders(principal, listener, topics));
    }

    @Override
    public long leadersVersion() {
        return service.leadersVersion();
    }

    @Override
    public List<TopicLeaders> leadersSince(Principal principal, String listener, List<String> topics, long version) {
        return describable(principal, service.leadersSince(principal, listener, topics, version));
    }

    private List<TopicLeaders> describable(Principal principal, List<TopicLeaders> all) {
        return all.stream()
                .filter(topic -> mayDescribe(principal, topic.name()))
                .toList();
    }

    @Override
    public TopicsState topics(Principal principal, List<String> names) {
        TopicsState all = service.topics(principal, names);
        if (all.topics().keySet().stream().allMatch(topic -> mayDescribe(principal, topic))) {
            return all; // as it is: each watching client asks every second
        }
        Map<String, Object> shown = new HashMap<>(all.topics());
        shown.keySet().removeIf(topic -> !mayDescribe(principal, topic));
        return new TopicsState(all.imageVersion(), shown);
    }

    @Override
    public CompletableFuture<MetadataStatus> confirmMetadata() {
        return service.confirmMetadata();
    }

    @Override
    public long metadataVersion() {
        return service.metadataVersion();
    }

    @Override
    public void onNews(Runnable listener) {
        service.onNews(listener);
    }

    private boolean mayDescribe(Principal principal, String topic) {
        return permissions.allows(principal, Operation.DESCRIBE, topic);
    }
}
