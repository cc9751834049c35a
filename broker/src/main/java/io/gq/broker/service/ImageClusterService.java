package io.gq.broker.service;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.ClusterDescription;
import io.gq.core.service.ClusterService;
import io.gq.core.service.MetadataStatus;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The cluster as this node's image and its soft state show it. */
public final class ImageClusterService implements ClusterService {

    private final Supplier<Node> node;
    private final Supplier<List<NodeId>> controllerVoters;
    private final ImageHolder images;
    private final MetadataCatchUp catchUp;
    private final LeaderTable leaders;
    private final Descriptions descriptions;
    private final Router router;
    private final Supplier<Optional<NodeId>> controllerLeader;
    private final Supplier<List<ClusterDescription.MeshPeer>> mesh;

    /**
     * @param node this one, as it is at the moment
     * @param mesh how this node sees the other brokers
     */
    public ImageClusterService(
            Supplier<Node> node,
            Supplier<List<NodeId>> controllerVoters,
            ImageHolder images,
            MetadataCatchUp catchUp,
            LeaderTable leaders,
            Descriptions descriptions,
            Router router,
            Supplier<Optional<NodeId>> controllerLeader,
            Supplier<List<ClusterDescription.MeshPeer>> mesh) {
        this.node = node;
        this.controllerVoters = controllerVoters;
        this.images = images;
        this.catchUp = catchUp;
        this.leaders = leaders;
        this.descriptions = descriptions;
        this.router = router;
        this.controllerLeader = controllerLeader;
        this.mesh = mesh;
    }

    @Override
    public Node node(Principal principal) {
        return node.get();
    }

    @Override
    public Metadata metadata(Principal principal, String listener, List<String> topics) {
        return metadata(images.ready(), descriptions, listener, topics);
    }

    @Override
    public Metadata lastKnownMetadata(Principal principal, String listener, List<String> topics) {
        ClusterImage image = images.ready();
        return metadata(image, descriptions.lastKnown(image, node.get().node()), listener, topics);
    }

    private Metadata metadata(ClusterImage image, Descriptions view, String listener, List<String> topics) {
        Function<TopicImage, TopicMetadata> found = topic -> new TopicMetadata(topic.name(), view.topic(topic), null);
        return new Metadata(
                image.clusterId(),
                controllerLeader.get().orElse(null),
                image.version(),
                brokers(image, view, listener),
                topics.isEmpty()
                        ? image.topics().stream().map(found).toList()
                        : topics.stream()
                                .map(name -> image.topic(name).map(found).orElseGet(() -> unknown(name)))
                                .toList());
    }

    @Override
    public ClusterDescription describe(Principal principal, String listener) {
        ClusterImage image = images.ready();
        int partitions = 0;
        int leaderless = 0;
        int starting = 0;
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                partitions++;
                if (leaders.leaderOf(partition.group()).isEmpty()) {
                    leaderless++;
                    starting += descriptions.isStarting(partition.group()) ? 1 : 0;
                }
            }
        }
        return new ClusterDescription(
                image.clusterId(),
                controllerLeader.get().orElse(null),
                image.version(),
                image.featureLevel(),
                brokers(image, descriptions, listener),
                named(image, List.of()).size(),
                partitions,
                leaderless,
                starting,
                controllerVoters.get(),
                node.get().node(),
                mesh.get());
    }

    @Override
    public Optional<Leader> leader(Principal principal, String listener, TopicSpec spec, int partition) {
        try {
            PartitionImage image = Router.partition(router.topic(spec), partition);
            return leaders.leaderOf(image.group()).map(leader -> reachable(leader, listener));
        } catch (BrokerException e) {
            return Optional.empty();
        }
    }

    @Override
    public List<TopicLeaders> leaders(Principal principal, String listener, List<String> topics) {
        return named(images.image(), topics).stream()
                .map(topic -> leaders(topic, topic.partitions(), listener))
                .toList();
    }

    @Override
    public long leadersVersion() {
        return leaders.version();
    }

    @Override
    public List<TopicLeaders> leadersSince(Principal principal, String listener, List<String> topics, long version) {
        Set<GroupId> groups = leaders.changedSince(version).orElse(null);
        if (groups == null) {
            return leaders(principal, listener, topics);
        }
        ClusterImage image = images.image();
        Map<TopicId, List<PartitionImage>> changed = new HashMap<>();
        groups.forEach(group -> image.group(group)
                .ifPresent(found -> changed.computeIfAbsent(found.topic().id(), id -> new ArrayList<>())
                        .add(found.partition())));
        return named(image, topics).stream()
                .filter(topic -> changed.containsKey(topic.id()))
                .map(topic -> leaders(topic, changed.getOrDefault(topic.id(), List.of()), listener))
                .toList();
    }

    private TopicLeaders leaders(TopicImage topic, List<PartitionImage> partitions, String listener) {
        Map<LeaderTable.Leader, Leader> described = new HashMap<>(); // thousands of partitions have a few between them
        Function<LeaderTable.Leader, Leader> describe = leader -> reachable(leader, listener);
        List<PartitionLeader> led = new ArrayList<>();
        for (PartitionImage partition : partitions) {
            leaders.leaderOf(partition.group())
                    .ifPresent(leader -> led.add(
                            new PartitionLeader(partition.partition(), described.computeIfAbsent(leader, describe))));
        }
        return new TopicLeaders(topic.id(), topic.name(), led);
    }

    @Override
    public TopicsState topics(Principal principal, List<String> names) {
        ClusterImage image = images.image();
        Map<String, TopicImage> topics = new HashMap<>();
        named(image, names).forEach(topic -> topics.put(topic.name(), topic));
        return new TopicsState(image.version(), topics);
    }

    @Override
    public CompletableFuture<MetadataStatus> confirmMetadata() {
        return catchUp.confirm()
                .thenApply(status ->
                        status == MetadataStatus.LAST_KNOWN && !outlivesController() ? MetadataStatus.CUT_OFF : status);
    }

    private boolean outlivesController() {
        return !descriptions.hearsMajority(controllerVoters.get())
                && images.image().topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(partition -> descriptions.hearsMajority(partition.replicas()));
    }

    @Override
    public long metadataVersion() {
        return images.image().version();
    }

    @Override
    public void onNews(Runnable listener) {
        leaders.onChange(listener);
        images.onImage(image -> listener.run());
    }

    private static List<BrokerDescription> brokers(ClusterImage image, Descriptions view, String listener) {
        List<BrokerDescription> brokers = new ArrayList<>();
        for (BrokerImage broker : image.brokers()) {
            brokers.add(view.broker(image, broker, listener));
        }
        return brokers;
    }

    private Leader reachable(LeaderTable.Leader leader, String listener) {
        ClusterImage image = images.image();
        return new Leader(
                leader.node(),
                leader.term(),
                descriptions.address(image, leader.node(), listener),
                image.broker(leader.node()).map(BrokerImage::rack).orElse(""));
    }

    private TopicMetadata unknown(String name) {
        return new TopicMetadata(
                name, null, images.missing(ErrorCode.UNKNOWN_TOPIC, "topic '" + name + "' does not exist"));
    }

    private static List<TopicImage> named(ClusterImage image, List<String> topics) {
        return topics.isEmpty()
                ? image.topics().stream()
                        .filter(topic -> !TopicName.isInternal(topic.name()))
                        .toList()
                : topics.stream().flatMap(name -> image.topic(name).stream()).toList();
    }
}
