package io.gq.cli.topic;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.Parallel;
import io.gq.client.admin.ReplicaDescription;
import io.gq.client.admin.TopicDetails;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * What a topic holds, counting one replica.
 *
 * @param counted the partitions of which any replica responded
 * @param current the partitions whose leader responded; a follower may be arbitrarily far behind
 */
record TopicSize(long records, long bytes, int partitions, int counted, int current) {

    /** Each description may query 16 replicas per broker at a time, and too many queries delay the brokers' heartbeats. */
    static final int CALLS_MAX = 8;

    /** Describes several topics at a time, because each description waits for an unresponsive broker. */
    static Map<String, TopicSize> byTopic(List<String> topics, Function<String, TopicDetails> describe) {
        Map<String, TopicSize> sizes = new ConcurrentHashMap<>();
        try {
            Parallel.forEach(topics, CALLS_MAX, topic -> sizes.put(topic, of(describe.apply(topic))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sizes;
    }

    /** Counts each partition's most complete replica, because the others may be behind or unresponsive. */
    static TopicSize of(TopicDetails topic) {
        List<ReplicaDescription> known = topic.replicas().stream()
                .filter(replica -> replica.highWatermark() >= 0)
                .toList();
        Map<Integer, ReplicaDescription> fullest = new HashMap<>();
        Comparator<ReplicaDescription> byEnd = Comparator.comparingLong(ReplicaDescription::highWatermark);
        known.forEach(replica -> fullest.merge(replica.partition(), replica, BinaryOperator.maxBy(byEnd)));
        return new TopicSize(
                fullest.values().stream()
                        .mapToLong(replica -> Math.max(0, replica.highWatermark() - replica.logStartOffset()))
                        .sum(),
                fullest.values().stream()
                        .mapToLong(ReplicaDescription::totalBytes)
                        .sum(),
                topic.topic().partitions().size(),
                fullest.size(),
                (int) known.stream()
                        .filter(replica -> replica.role().equals("LEADER"))
                        .map(ReplicaDescription::partition)
                        .distinct()
                        .count());
    }

    boolean exact() {
        return current == partitions;
    }

    /** Says so if a partition is offline, so that a full topic never looks empty. */
    String text() {
        return (current < counted ? "at least " : "") + Amounts.count(records, "record") + " (" + Amounts.size(bytes)
                + ") in " + Amounts.count(counted, "partition")
                + (counted == partitions
                        ? ""
                        : ", and all records of " + Amounts.count(partitions - counted, "partition")
                                + " that did not respond");
    }
}
