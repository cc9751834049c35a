package io.gq.core;

/** Identifies a partition by topic name and partition number. */
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {

    /** Identifies the cluster metadata in recovery calls. No topic can have this name. */
    public static final TopicPartition CONTROLLER = new TopicPartition("@controller", 0);

    public TopicPartition {
        if (partition < 0) {
            throw new IllegalArgumentException("partition: " + partition + " (expected: >= 0)");
        }
    }

    @Override
    public int compareTo(TopicPartition other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
