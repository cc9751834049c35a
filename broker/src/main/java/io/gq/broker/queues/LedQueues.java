package io.gq.broker.queues;

import io.gq.broker.host.Duties;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.LedPartitions;
import io.gq.broker.letters.DeadLetters;
import io.gq.broker.letters.LetterSink;
import io.gq.broker.letters.LetterTopic;
import io.gq.broker.limits.SharedLimits;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.QueueId;
import io.gq.core.queue.QueueDepth;
import io.gq.core.service.DryRun;
import io.gq.partition.leader.queue.QueueLeader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the queues in the partitions that this broker leads, which their {@link QueueDuty duties} register here. Thread-safe. */
final class LedQueues {

    /** @param startedNs when this broker started, by the monotonic clock */
    public record Environment(
            ImageHolder images,

            LeaderTable leaders,
            QueueLeader.Outside outside,
            DeadLetters.Environment letters,
            Function<QueueImage, LetterTopic> letterTopics,
            LetterSink discarded,
            SharedLimits.Environment limits,
            long startedNs,
            QueueMetrics metrics) {}

    /** The queues of an image, by name. */
    private record Catalog(ClusterImage image, Map<String, PlacedQueue> queues) {}

    /** The partitions of one queue that are led here, and the listeners for further ones. */
    private record Partitions(NavigableMap<Integer, LedQueue> led, Set<Runnable> listeners, AtomicInteger turns) {}

    private final Environment env;
    private final Standstills standstills;
    private final Map<QueueId, Partitions> queues;
    private final @Nullable Duties<QueueDuty> duties;
    private volatile Catalog catalog = new Catalog(ClusterImage.EMPTY, Map.of());

    /** Must be created before the first replica opens. */
    LedQueues(Environment env, LedPartitions led) {
        this.env = env;
        this.queues = new ConcurrentHashMap<>();
        this.standstills = new Standstills(env.leaders(), env.outside().nanoTime(), env.startedNs());
        this.duties = led.add("queues", (replica, term) -> new QueueDuty(this, env, replica, term));
        env.leaders().onChange(this::observeLeaders);
        env.images().onImage(image -> {
            observeLeaders();
            forgetDeleted();
        });
    }

    private LedQueues(LedQueues real) {
        env = real.env;
        standstills = real.standstills;
        queues = real.queues;
        duties = null;
    }

    /** Returns a view that runs no duties, and finds only {@linkplain LedQueue#readOnly read-only} queues. */
    LedQueues readOnly() {
        return new LedQueues(this);
    }

    private LedQueue shown(LedQueue led) {
        return duties == null ? led.readOnly() : led;
    }

    /** The depths of the partitions that are led here, by queue name and partition. */
    public Map<String, Map<Integer, QueueDepth>> depths() {
        return read(QueueLeader::depth);
    }

    /** By queue and partition, of those led here. */
    <T> Map<String, Map<Integer, T>> read(Function<QueueLeader, T> reader) {
        Map<String, Map<Integer, T>> values = new HashMap<>();
        all().filter(LedQueue::leads)
                .forEach(led -> values.computeIfAbsent(led.queue().name(), name -> new HashMap<>())
                        .put(led.partition(), reader.apply(led.leader())));
        return values;
    }

    /** @throws BrokerException UNKNOWN_QUEUE, or NOT_READY while the metadata may be outdated */
    PlacedQueue require(String name) {
        return Optional.ofNullable(catalog().queues().get(name))
                .or(() -> env.images().current().queue(name))
                .orElseThrow(() -> QueueChecks.unknown(name));
    }

    /** All queues of the cluster, by name. The map is replaced when a topic changes. */
    Map<String, PlacedQueue> byName() {
        return catalog().queues();
    }

    /** The partitions that are led here and have opened the queue, in order. */
    List<LedQueue> serving(QueueId queue) {
        Partitions partitions = queues.get(queue);
        return partitions == null
                ? List.of()
                : partitions.led().values().stream()
                        .filter(LedQueue::serving)
                        .map(this::shown)
                        .toList();
    }

    Optional<LedQueue> serving(QueueId queue, HostedPartition replica) {
        return serving(queue).stream().filter(led -> led.replica() == replica).findFirst();
    }

    /** @throws BrokerException NOT_LEADER unless the partition is led here and has opened the queue */
    LedQueue serving(QueueImage queue, int partition) {
        Partitions partitions = queues.get(queue.id());
        LedQueue led = partitions == null ? null : partitions.led().get(partition);
        if (led == null || !led.serving()) {
            throw new BrokerException(
                    ErrorCode.NOT_LEADER,
                    "This broker does not lead partition " + partition + " of queue '" + queue.name() + "'.");
        }
        return shown(led);
    }

    /** Counts lease calls per queue; with a shared count, a worker that alternates between queues could always start at the same partition. */
    int nextTurn(QueueId queue) {
        return partitions(queue).turns().getAndIncrement();
    }

    /** Calls the listener whenever this broker starts to serve another partition of the queue, until the result is run. */
    Runnable onOpened(QueueId queue, Runnable listener) {
        Set<Runnable> listeners = partitions(queue).listeners();
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Applies the current metadata of one queue, and completes with the partitions that serve it. */
    CompletableFuture<List<LedQueue>> sync(String name) {
        if (duties == null) {
            throw DryRun.passed();
        }
        PlacedQueue placed = catalog().queues().get(name);
        return placed == null
                ? CompletableFuture.completedFuture(List.of())
                : duties.refresh(groups(placed))
                        .thenApply(done -> serving(placed.queue().id()));
    }

    void add(LedQueue led) {
        partitions(led.queue().id()).led().put(led.partition(), led);
    }

    void opened(LedQueue led) {
        partitions(led.queue().id()).listeners().forEach(Runnable::run);
    }

    void remove(LedQueue led) {
        partitions(led.queue().id()).led().remove(led.partition(), led);
    }

    long standstillNs(GroupId partition) {
        return standstills.ofNs(partition);
    }

    private void observeLeaders() {
        catalog().queues().values().stream().flatMap(LedQueues::groups).forEach(standstills::observe);
    }

    /** A queue that a duty has yet to remove is left to the next image. */
    private void forgetDeleted() {
        // The ids are read first, so that none is newer than the catalog.
        Set<QueueId> deleted = new HashSet<>(queues.keySet());
        catalog()
                .queues()
                .values()
                .forEach(placed -> deleted.remove(placed.queue().id()));
        deleted.forEach(
                id -> queues.computeIfPresent(id, (same, known) -> known.led().isEmpty() ? null : known));
    }

    private static Stream<GroupId> groups(PlacedQueue placed) {
        return placed.topic().partitions().stream().map(PartitionImage::group);
    }

    private Catalog catalog() {
        Catalog known = catalog;
        ClusterImage image = env.images().image();
        if (!known.image().sharesTopics(image)) {
            Map<String, PlacedQueue> byName = new HashMap<>();
            for (TopicImage topic : image.topics()) {
                topic.queues().forEach(queue -> byName.put(queue.name(), new PlacedQueue(topic, queue)));
            }
            known = new Catalog(image, byName);
            catalog = known;
        }
        return known;
    }

    private Partitions partitions(QueueId queue) {
        return queues.computeIfAbsent(
                queue,
                id -> new Partitions(
                        new ConcurrentSkipListMap<>(), ConcurrentHashMap.newKeySet(), new AtomicInteger()));
    }

    private Stream<LedQueue> all() {
        return queues.values().stream().flatMap(partitions -> partitions.led().values().stream());
    }
}
