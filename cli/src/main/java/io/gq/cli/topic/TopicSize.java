package io.gq.cli.topic;

import io.gq.cli.support.Amounts;
import io.gq.client.admin.ReplicaDescription;
import io.gq.client.admin.TopicDetails;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BinaryOperator;

/**
 * What a topic holds, counting one replica.
 *
 * @param counted the number of partitions that the records and bytes cover
 * @param omitted the number of partitions of which no replica responded
 */
record TopicSize(long records, long bytes, int counted, int omitted) {

    /** Counts each partition's most complete replica, because the others may be behind or unresponsive. */
    static TopicSize of(TopicDetails topic) {
        Map<Integer, ReplicaDescription> fullest = new HashMap<>();
        Comparator<ReplicaDescription> byEnd = Comparator.comparingLong(ReplicaDescription::highWatermark);
        topic.replicas().stream()
                .filter(replica -> replica.highWatermark() >= 0)
                .forEach(replica -> fullest.merge(replica.partition(), replica, BinaryOperator.maxBy(byEnd)));
        return new TopicSize(
                fullest.values().stream()
                        .mapToLong(replica -> Math.max(0, replica.highWatermark() - replica.logStartOffset()))
                        .sum(),
                fullest.values().stream()
                        .mapToLong(ReplicaDescription::totalBytes)
                        .sum(),
                fullest.size(),
                topic.topic().partitions().size() - fullest.size());
    }

    boolean exact() {
        return omitted == 0;
    }

    /** Says so if a partition is offline, so that a full topic never looks empty. */
    String text() {
        return Amounts.count(records, "record") + " (" + Amounts.size(bytes) + ") in "
                + Amounts.count(counted, "partition") + (exact() ? "" : ", and all records of " + omittedText());
    }

    String omittedText() {
        return Amounts.count(omitted, "partition") + " that did not respond";
    }
}
