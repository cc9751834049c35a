package io.gq.cli.store.format;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.stream.Stream;

/**
 * One restore point. It leads to every object that a restore needs, including those written for earlier points.
 *
 * @param sequence starts at 1 and rises by one with each restore point of the backup
 * @param timeMs when the cluster was captured, in milliseconds since 1970
 * @param metadata together, one {@code gq.v1.ClusterImageRecord}; see {@link #topics} for the topics that have data
 * @param offsets the consumer groups' offsets, as {@link GroupOffset} lines
 * @param omitted the topics that the cluster had, but this point lacks
 */
public record Manifest(
        long sequence,
        long timeMs,
        String clusterId,
        int featureLevel,
        List<ObjectRef> metadata,
        List<ObjectRef> offsets,
        List<Topic> topics,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Omitted> omitted) {

    public Manifest {
        metadata = List.copyOf(metadata);
        offsets = List.copyOf(offsets);
        topics = List.copyOf(topics);
        omitted = List.copyOf(omitted);
    }

    /** Describes a point that has every topic. */
    public Manifest(
            long sequence,
            long timeMs,
            String clusterId,
            int featureLevel,
            List<ObjectRef> metadata,
            List<ObjectRef> offsets,
            List<Topic> topics) {
        this(sequence, timeMs, clusterId, featureLevel, metadata, offsets, topics, List.of());
    }

    /**
     * @param unavailable true if a partition had no leader; false if the operator excluded the topic
     * @param lastPoint the newest earlier point that has the topic with this id, or 0
     */
    public record Omitted(String name, String id, boolean unavailable, long lastPoint) {}

    /** @param partitions numbered from 0 without gaps */
    public record Topic(String name, String id, List<Partition> partitions) {

        public Topic {
            partitions = List.copyOf(partitions);
            for (int i = 0; i < partitions.size(); i++) {
                if (partitions.get(i).partition() != i) {
                    throw new IllegalArgumentException(
                            "partition: " + partitions.get(i).partition() + " (expected: " + i + ")");
                }
            }
        }
    }

    /**
     * A partition's records and state.
     *
     * @param endOffset the high watermark
     * @param timestampMs the time of the last applied entry, or {@code Long.MIN_VALUE} if there was none
     * @param records contiguous and ending at {@code endOffset}; the first may begin below {@code startOffset}
     * @param rows the row table in key order; each object holds whole rows
     */
    public record Partition(
            int partition,
            long startOffset,
            long endOffset,
            long timestampMs,
            Source source,
            List<BackupExtent> records,
            List<BackupExtent> rows) {

        public Partition {
            records = List.copyOf(records);
            rows = List.copyOf(rows);
            BackupExtent.checkContiguous(rows, 0);
            if (!records.isEmpty()) {
                BackupExtent.checkContiguous(
                        records, Math.min(startOffset, records.get(0).firstOffset()));
            }
            long next = BackupExtent.endOf(records, startOffset);
            if (startOffset < 0 || endOffset < startOffset || next != endOffset) {
                throw new IllegalArgumentException("offsets of partition " + partition + ": " + startOffset + " to "
                        + endOffset + " (expected: the range of its records, which end at " + next + ")");
            }
        }

        /** Returns this partition with the same data in other pages. */
        public Partition withExtents(List<BackupExtent> newRecords, List<BackupExtent> newRows) {
            return new Partition(partition, startOffset, endOffset, timestampMs, source, newRecords, newRows);
        }

        public Stream<BackupExtent> extents() {
            return Stream.concat(records.stream(), rows.stream());
        }

        public long bytes() {
            return extents().mapToLong(BackupExtent::dataBytes).sum();
        }
    }

    /**
     * What the next backup needs to continue a partition's copy. A restore ignores it.
     *
     * @param term and {@code index}: the last applied Raft entry. They repeat after a return to copied disks, so they do not identify the content
     * @param stableOffset the last stable offset; records above it are copied again, since their transactions may have ended
     */
    public record Source(String group, long term, long index, long stableOffset) {}

    public Stream<Partition> partitions() {
        return topics.stream().flatMap(topic -> topic.partitions().stream());
    }

    public List<BackupExtent> extents() {
        return partitions().flatMap(Partition::extents).toList();
    }

    /** Returns the objects that belong to no partition. */
    public List<ObjectRef> clusterObjects() {
        return Stream.concat(metadata.stream(), offsets.stream()).toList();
    }

    /** Returns the size of the data that this restore point needs, without its pages. */
    public long bytes() {
        return clusterObjects().stream().mapToLong(ObjectRef::bytes).sum()
                + partitions().mapToLong(Partition::bytes).sum();
    }
}
