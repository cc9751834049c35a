package io.gq.kafka.fetch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;

/** What a Fetch request asks of one partition. Unlike the request's own objects, it has a known size, so that a session can keep it. */
record WantedPartition(Key key, long offset, int bytesMax, int leaderEpoch) {

    /** The request's version decides whether the name or the id is set. Keys are comparable, so that colliding hash codes cost little. */
    record Key(String topic, Uuid topicId, int partition) implements Comparable<Key> {

        private static final Comparator<Key> ORDER = Comparator.comparingInt(Key::partition)
                .thenComparing(Key::topicId)
                .thenComparing(Key::topic);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    static List<WantedPartition> in(FetchRequestData request) {
        List<WantedPartition> wanted = new ArrayList<>();
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition partition : topic.partitions()) {
                wanted.add(new WantedPartition(
                        new Key(topic.topic(), topic.topicId(), partition.partition()),
                        partition.fetchOffset(),
                        partition.partitionMaxBytes(),
                        partition.currentLeaderEpoch()));
            }
        }
        return wanted;
    }
}
