package io.gq.cli.restore;

import io.gq.cli.store.extent.ObjectReader;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.Manifest;
import io.gq.client.admin.NewTopic;
import io.gq.client.load.BackupMetadata;
import io.gq.client.load.LoadedQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What a restore will do.
 *
 * @param earlierTopics for topics that another run restored from the same point and this one refers to, the new id of each old one
 * @param notices where the result will differ from the backup
 */
record RestorePlan(
        List<Topic> topics, List<BackupMetadata.Route> routes, Map<String, UUID> earlierTopics, List<String> notices) {

    enum Action {
        CREATE,
        /** An earlier run left the topic loading. */
        RESUME,
        /** An earlier run finished the topic. */
        NONE
    }

    /** @param endOffsets if there are any, only records are restored */
    record Topic(
            Manifest.Topic saved,
            NewTopic target,
            String source,
            Map<Integer, Long> endOffsets,
            List<BackupMetadata.Queue> queues,
            Action action) {

        String name() {
            return target.name();
        }

        Topic withConfig(Map<String, String> config) {
            NewTopic configured = new NewTopic(name(), target.partitions(), target.replicas(), config);
            return new Topic(saved, configured, source, endOffsets, queues, action);
        }

        List<LoadedQueue> loadedQueues() {
            return queues.stream()
                    .map(queue -> new LoadedQueue(queue.definition(), queue.name(), queue.deadLetterTopic()))
                    .toList();
        }

        List<Partition> partitions() {
            return saved.partitions().stream()
                    .map(partition -> new Partition(
                            partition,
                            endOffsets.getOrDefault(partition.partition(), partition.endOffset()),
                            endOffsets.isEmpty(),
                            !name().equals(saved.name())))
                    .toList();
        }

        long bytes() {
            return partitions().stream().mapToLong(Partition::bytes).sum();
        }
    }

    record Partition(Manifest.Partition saved, long endOffset, boolean withTables, boolean renamed) {

        List<BackupExtent> records() {
            return saved.records().stream()
                    .filter(records -> records.firstOffset() < endOffset && records.endOffset() > saved.startOffset())
                    .toList();
        }

        List<BackupExtent> rows() {
            return withTables ? saved.rows() : List.of();
        }

        Stream<BackupExtent> extents() {
            return Stream.concat(records().stream(), rows().stream());
        }

        long bytes() {
            return extents().mapToLong(BackupExtent::dataBytes).sum();
        }
    }

    /** Opens the pages in which a partition is cut, so that the plan includes no object beyond the cut. */
    RestorePlan splitAtEndOffsets(ObjectReader reader) throws IOException {
        List<Topic> split = new ArrayList<>();
        for (Topic topic : topics) {
            List<Manifest.Partition> partitions = new ArrayList<>();
            for (Partition partition : topic.partitions()) {
                Manifest.Partition saved = partition.saved();
                partitions.add(saved.withExtents(reader.splitAt(saved.records(), partition.endOffset()), saved.rows()));
            }
            Manifest.Topic saved =
                    new Manifest.Topic(topic.saved().name(), topic.saved().id(), partitions);
            split.add(new Topic(
                    saved, topic.target(), topic.source(), topic.endOffsets(), topic.queues(), topic.action()));
        }
        return new RestorePlan(split, routes, earlierTopics, notices);
    }

    /** The topics that are not finished yet. */
    List<Topic> pending() {
        return topics.stream().filter(topic -> topic.action() != Action.NONE).toList();
    }

    List<BackupExtent> extents() {
        return pending().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(Partition::extents)
                .toList();
    }

    long bytes() {
        return pending().stream().mapToLong(Topic::bytes).sum();
    }
}
