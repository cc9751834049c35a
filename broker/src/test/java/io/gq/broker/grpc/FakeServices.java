package io.gq.broker.grpc;

import io.gq.broker.security.FakeTopics;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.service.Address;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.ClusterDescription;
import io.gq.core.service.ClusterService;
import io.gq.core.service.FetchService;
import io.gq.core.service.MetadataStatus;
import io.gq.core.service.Principal;
import io.gq.core.service.ProduceService;
import io.gq.core.service.ProducerIdService;
import io.gq.core.service.ReadLevel;
import io.gq.core.service.TopicSpec;
import io.grpc.Metadata;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** A node whose answers a test gives by hand. */
final class FakeServices implements ProduceService, FetchService, ClusterService, ProducerIdService {

    volatile Supplier<CompletableFuture<MetadataStatus>> confirmations =
            () -> CompletableFuture.completedFuture(MetadataStatus.CURRENT);
    final AtomicLong metadataVersion = new AtomicLong();

    static final int MESSAGE_BYTES_MAX = 1 << 20;

    /** One call of produce that waits for its answer. */
    record Append(
            Principal principal,
            TopicSpec topic,
            int partition,
            ByteBuffer batch,
            Duration timeout,
            CompletableFuture<Produced> answer) {
        void done(long baseOffset) {
            answer.complete(new Produced(baseOffset, 7, -1, 0, false, List.of()));
        }
    }

    /** One call of fetch that waits for its answer. */
    record Poll(Principal principal, FetchQuery query, CompletableFuture<List<Fetched>> answer) {}

    final BlockingQueue<Append> appends = new LinkedBlockingQueue<>();
    final BlockingQueue<Poll> polls = new LinkedBlockingQueue<>();
    final AtomicInteger appendCount = new AtomicInteger();
    volatile String clusterId = "cluster-a";
    volatile boolean throwing;
    private final Map<String, Map<Integer, Leader>> leaders = new ConcurrentSkipListMap<>();
    private volatile TopicsState topics = new TopicsState(1, Map.of());
    private final List<Runnable> leaderListeners = new CopyOnWriteArrayList<>();
    private final List<String> leaderChanges = new CopyOnWriteArrayList<>();

    Append nextAppend() throws InterruptedException {
        Append next = appends.poll(10, TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("no produce arrived");
        }
        return next;
    }

    Poll nextPoll() throws InterruptedException {
        Poll next = polls.poll(10, TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("no fetch arrived");
        }
        return next;
    }

    @Override
    public CompletableFuture<Produced> produce(
            Principal principal, TopicSpec topic, int partition, ByteBuffer batch, Duration timeout) {
        appendCount.incrementAndGet();
        if (throwing) {
            throw new IllegalStateException("a defect");
        }
        CompletableFuture<Produced> answer = new CompletableFuture<>();
        appends.add(new Append(principal, topic, partition, batch, timeout, answer));
        return answer;
    }

    @Override
    public CompletableFuture<List<Fetched>> fetch(Principal principal, FetchQuery query) {
        CompletableFuture<List<Fetched>> answer = new CompletableFuture<>();
        polls.add(new Poll(principal, query, answer));
        return answer;
    }

    @Override
    public CompletableFuture<List<Listed>> listOffsets(
            Principal principal, List<OffsetQuery> queries, ReadLevel level) {
        return CompletableFuture.completedFuture(queries.stream()
                .map(q -> q.at() instanceof At.Timestamp t
                        ? new Listed(t.timestampMs() / 10, t.timestampMs(), 7, null)
                        : q.at() instanceof At.Latest
                                ? new Listed(100, -1, 7, null)
                                : new Listed(
                                        -1, -1, -1, new BrokerException(ErrorCode.NOT_LEADER, "node: 1 (expected: 3)")))
                .toList());
    }

    @Override
    public Node node(Principal principal) {
        return new Node(clusterId, new NodeId(1), 1, "0.1", MESSAGE_BYTES_MAX);
    }

    @Override
    public Metadata lastKnownMetadata(Principal principal, String listener, List<String> topics) {
        return metadata(principal, listener, topics);
    }

    @Override
    public Metadata metadata(Principal principal, String listener, List<String> topics) {
        return new Metadata(
                clusterId,
                null,
                1,
                List.of(new BrokerDescription(
                        new NodeId(3), "", reachedBy(listener), Map.of(), "", true, 0, 0, "0.1", 1, false, 0)),
                topics.stream()
                        .map(name -> new TopicMetadata(name, FakeTopics.topic(name), null))
                        .toList());
    }

    @Override
    public ClusterDescription describe(Principal principal, String listener) {
        throw new UnsupportedOperationException("no test asks for it");
    }

    @Override
    public Optional<Leader> leader(Principal principal, String listener, TopicSpec topic, int partition) {
        return Optional.of(new Leader(new NodeId(3), 8, reachedBy(listener)));
    }

    /** A new leader of a partition of "logs", or of another topic. */
    void lead(String topic, int partition, int node, long term) {
        leaders.computeIfAbsent(topic, t -> new ConcurrentSkipListMap<>())
                .put(partition, new Leader(new NodeId(node), term, null));
        leaderChanges.add(topic + "-" + partition);
        leaderListeners.forEach(Runnable::run);
    }

    @Override
    public List<TopicLeaders> leaders(Principal principal, String listener, List<String> topics) {
        if (throwing && topics.contains("broken")) {
            throw new IllegalStateException("a defect");
        }
        if (throwing && topics.contains("unlinked")) {
            throw new LinkageError("a missing class");
        }
        return leaders.entrySet().stream()
                .filter(topic -> topics.isEmpty() || topics.contains(topic.getKey()))
                .map(topic -> new TopicLeaders(
                        FakeTopics.topic(topic.getKey()).id(),
                        topic.getKey(),
                        topic.getValue().entrySet().stream()
                                .map(led -> new PartitionLeader(led.getKey(), reachable(led.getValue(), listener)))
                                .toList()))
                .toList();
    }

    @Override
    public long leadersVersion() {
        return leaderChanges.size();
    }

    @Override
    public List<TopicLeaders> leadersSince(Principal principal, String listener, List<String> topics, long version) {
        List<String> changed = leaderChanges.stream().skip(version).toList();
        return leaders(principal, listener, topics).stream()
                .map(topic -> new TopicLeaders(
                        topic.id(),
                        topic.name(),
                        topic.partitions().stream()
                                .filter(led -> changed.contains(topic.name() + "-" + led.partition()))
                                .toList()))
                .toList();
    }

    @Override
    public TopicsState topics(Principal principal, List<String> names) {
        return topics;
    }

    /** The topics change, with a new image. */
    void changeTopics(long imageVersion) {
        topics = new TopicsState(imageVersion, Map.of("logs", imageVersion));
        leaderListeners.forEach(Runnable::run);
    }

    @Override
    public CompletableFuture<MetadataStatus> confirmMetadata() {
        return confirmations.get();
    }

    @Override
    public long metadataVersion() {
        return metadataVersion.get();
    }

    @Override
    public void onNews(Runnable listener) {
        leaderListeners.add(listener);
    }

    private static Leader reachable(Leader leader, String listener) {
        return new Leader(leader.node(), leader.term(), reachedBy(listener));
    }

    /** The host tells the listener. */
    private static Address reachedBy(String listener) {
        return new Address(listener + ".test", 9094);
    }

    @Override
    public CompletableFuture<ProducerIdentity> allocate(Principal principal) {
        return CompletableFuture.completedFuture(new ProducerIdentity(4711, 0));
    }
}
