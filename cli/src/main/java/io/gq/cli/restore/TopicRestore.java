package io.gq.cli.restore;

import io.gq.cli.support.Parallel;
import io.gq.client.GqException;
import io.gq.client.admin.TopicDescription;
import io.gq.client.load.BackupMetadata;
import io.gq.client.load.LoadedQueue;
import io.gq.client.load.Loads;
import io.gq.client.load.PartitionLoader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** Creates, loads and opens the topics of a plan. Every step can be repeated, by this run or a later one. */
final class TopicRestore {

    private record Work(TopicDescription topic, RestorePlan.Partition partition) {}

    private final Loads loads;
    private final RestorePlan plan;
    private final int threads;
    private final Map<String, TopicDescription> created = new TreeMap<>();

    TopicRestore(Loads loads, RestorePlan plan, int threads) {
        this.loads = loads;
        this.plan = plan;
        this.threads = threads;
    }

    /** Creates all topics before any is loaded, because a partition's tables refer to the ids of other topics. */
    void load(BackupReader reader, LongConsumer progress) throws IOException {
        Map<UUID, UUID> topicIds = new HashMap<>();
        List<Work> work = new ArrayList<>();
        for (RestorePlan.Topic planned : plan.topics()) {
            TopicDescription topic = loads.create(planned.target(), planned.source());
            created.put(topic.name(), topic);
            topicIds.put(UUID.fromString(planned.saved().id()), topic.id());
            if (topic.loading()) {
                planned.partitions().forEach(partition -> work.add(new Work(topic, partition)));
            }
        }
        work.sort(Comparator.comparingLong((Work item) -> item.partition().bytes())
                .reversed());
        ExecutorService readAhead = Parallel.threads();
        try {
            PartitionRestore restore = new PartitionRestore(reader, readAhead, topicIds, progress);
            Parallel.forEach(work, threads, item -> {
                try (PartitionLoader loader =
                        loads.partition(item.topic(), item.partition().saved().partition())) {
                    restore.load(item.partition(), loader);
                }
            });
        } finally {
            readAhead.shutdownNow();
        }
    }

    /** Whether there is a topic for another run to continue. */
    boolean started() {
        return !created.isEmpty();
    }

    /** Opens dead-letter topics first, so that a restored queue can use them immediately. */
    void open() throws IOException {
        Set<String> deadLetterTopics = plan.pending().stream()
                .flatMap(topic -> topic.queues().stream())
                .map(BackupMetadata.Queue::deadLetterTopic)
                .collect(Collectors.toSet());
        Map<Boolean, List<RestorePlan.Topic>> early = plan.pending().stream()
                .collect(Collectors.partitioningBy(topic -> deadLetterTopics.contains(topic.name())));
        for (boolean first : List.of(true, false)) {
            Parallel.forEach(early.getOrDefault(first, List.of()), threads, this::open);
        }
    }

    private void open(RestorePlan.Topic topic) {
        loads.open(
                Objects.requireNonNull(created.get(topic.name())),
                topic.queues().stream()
                        .map(queue -> new LoadedQueue(queue.definition(), queue.name(), queue.deadLetterTopic()))
                        .toList());
    }

    /**
     * Deletes this plan's topics that are still loading, and returns their names.
     *
     * @param failures receives each topic that could not be deleted
     */
    List<String> discard(BiConsumer<String, GqException> failures) {
        List<String> deleted = new ArrayList<>();
        for (TopicDescription topic : created.values()) {
            try {
                if (topic.loading() && loads.discard(topic)) {
                    deleted.add(topic.name());
                }
            } catch (GqException e) {
                failures.accept(topic.name(), e);
            }
        }
        return deleted;
    }
}
