package io.gq.cli.backup.format;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One restore point. It names every object that a restore needs, including those written for earlier points.
 *
 * @param sequence starts at 1 and rises by one with each restore point of the backup
 * @param timeMs when the cluster was captured, in milliseconds since 1970
 * @param metadata together, one {@code gq.v1.ClusterImageRecord}; see {@link #topics} for the topics that have data
 * @param offsets the consumer groups' offsets, as {@link GroupOffset} lines
 */
public record Manifest(
        long sequence,
        long timeMs,
        String clusterId,
        int featureLevel,
        List<ObjectRef> metadata,
        List<ObjectRef> offsets,
        List<Topic> topics) {

    public Manifest {
        metadata = List.copyOf(metadata);
        offsets = List.copyOf(offsets);
        topics = List.copyOf(topics);
    }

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

        public Stream<ObjectRef> objects() {
            return partitions.stream().flatMap(Partition::objects);
        }
    }

    /**
     * A partition's records and state.
     *
     * @param endOffset the high watermark
     * @param timestampMs the time of the last applied entry, or {@code Long.MIN_VALUE} if there was none
     * @param records contiguous and ending at {@code endOffset}; the first may begin below {@code startOffset}
     * @param rows each holds whole rows of the row table, in key order
     */
    public record Partition(
            int partition,
            long startOffset,
            long endOffset,
            long timestampMs,
            Source source,
            List<Records> records,
            List<ObjectRef> rows) {

        public Partition {
            records = List.copyOf(records);
            rows = List.copyOf(rows);
            long next = records.isEmpty()
                    ? startOffset
                    : Math.min(startOffset, records.get(0).firstOffset());
            for (Records object : records) {
                if (object.firstOffset() != next) {
                    throw new IllegalArgumentException(
                            "firstOffset: " + object.firstOffset() + " (expected: " + next + ")");
                }
                next = object.endOffset();
            }
            if (startOffset < 0 || endOffset < startOffset || next != endOffset) {
                throw new IllegalArgumentException("offsets of partition " + partition + ": " + startOffset + " to "
                        + endOffset + " (expected: the range of its records, which end at " + next + ")");
            }
        }

        public Stream<ObjectRef> objects() {
            return Stream.concat(records.stream().map(Records::object), rows.stream());
        }
    }

    /**
     * What the next backup needs to continue a partition's copy. A restore ignores it.
     *
     * @param term and {@code index}: the last applied Raft entry
     * @param stableOffset the last stable offset; records above it are copied again, since their transactions may have ended
     */
    public record Source(String group, long term, long index, long stableOffset) {}

    /**
     * An object of whole record batches for the offsets from {@code firstOffset} up to {@code endOffset}.
     *
     * @param lastTerm and {@code lastCrc}: the leader epoch and CRC of its last batch
     */
    public record Records(ObjectRef object, long firstOffset, long endOffset, int lastTerm, int lastCrc) {

        public Records {
            if (firstOffset < 0 || endOffset <= firstOffset) {
                throw new IllegalArgumentException("offsets of " + object.name() + ": " + firstOffset + " to "
                        + endOffset + " (expected: at least one)");
            }
        }
    }

    public Stream<ObjectRef> objects() {
        return Stream.of(metadata.stream(), offsets.stream(), topics.stream().flatMap(Topic::objects))
                .flatMap(Function.identity());
    }

    /** Returns the size of all objects that this restore point needs. */
    public long bytes() {
        return objects().mapToLong(ObjectRef::bytes).sum();
    }
}
