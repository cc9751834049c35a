package io.gq.cli.topic;

import io.gq.cli.support.Amounts;
import io.gq.client.admin.ReplicaDescription;
import io.gq.client.admin.TopicDetails;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BinaryOperator;

/** What a topic holds, counting one replica. */
record TopicSize(long records, long bytes) {

    /** Counts each partition's most complete replica, because the others may be behind or unresponsive. */
    static TopicSize of(TopicDetails topic) {
        Map<Integer, ReplicaDescription> fullest = new HashMap<>();
        Comparator<ReplicaDescription> byEnd = Comparator.comparingLong(ReplicaDescription::highWatermark);
        topic.replicas().forEach(replica -> fullest.merge(replica.partition(), replica, BinaryOperator.maxBy(byEnd)));
        return new TopicSize(
                fullest.values().stream()
                        .mapToLong(replica -> Math.max(0, replica.highWatermark() - replica.logStartOffset()))
                        .sum(),
                fullest.values().stream()
                        .mapToLong(ReplicaDescription::totalBytes)
                        .sum());
    }

    /** Says so if a partition is offline, so that a full topic never looks empty. */
    static String text(TopicDetails topic) {
        TopicSize size = of(topic);
        int partitions = topic.topic().partitions().size();
        long counted = topic.replicas().stream()
                .filter(replica -> replica.highWatermark() >= 0)
                .map(ReplicaDescription::partition)
                .distinct()
                .count();
        return Amounts.count(size.records(), "record") + " (" + Amounts.size(size.bytes()) + ") in "
                + Amounts.count(counted, "partition")
                + (counted == partitions
                        ? ""
                        : ", and all records of " + Amounts.count(partitions - counted, "partition")
                                + " that did not respond");
    }
}
