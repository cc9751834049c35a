package io.gq.cli.restore;

import io.gq.cli.backup.format.Manifest;
import io.gq.cli.backup.format.ObjectRef;
import io.gq.client.admin.NewTopic;
import io.gq.client.load.BackupMetadata;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a restore will do.
 *
 * @param notices where the result will differ from the backup
 */
record RestorePlan(List<Topic> topics, List<BackupMetadata.Route> routes, List<String> notices) {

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

        List<Manifest.Records> records() {
            return saved.records().stream()
                    .filter(records -> records.firstOffset() < endOffset && records.endOffset() > saved.startOffset())
                    .toList();
        }

        List<ObjectRef> rows() {
            return withTables ? saved.rows() : List.of();
        }

        Stream<ObjectRef> objects() {
            return Stream.concat(records().stream().map(Manifest.Records::object), rows().stream());
        }

        long bytes() {
            return objects().mapToLong(ObjectRef::bytes).sum();
        }
    }

    /** The topics that are not finished yet. */
    List<Topic> pending() {
        return topics.stream().filter(topic -> topic.action() != Action.NONE).toList();
    }

    Stream<ObjectRef> objects() {
        return pending().stream().flatMap(topic -> topic.partitions().stream()).flatMap(Partition::objects);
    }

    long bytes() {
        return pending().stream().mapToLong(Topic::bytes).sum();
    }
}
