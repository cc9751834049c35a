package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.CoordinatorTopic;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumer groups whose members change and whose coordinator is killed. */
@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class GroupFailoverTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    @Test
    void shouldReadEachRecordOnceAndInOrderWhileMembersComeAndGoAndTheCoordinatorDies(ClusterFixture cluster)
            throws Exception {
        new Topics(cluster).create("shared", 12, 3);
        readWhileMembersComeAndGo(cluster, "shared", 12, 4);
    }

    @Test
    @Tag("long")
    void shouldShareAHundredPartitionsAmongTenMembersThatComeAndGo(ClusterFixture cluster) throws Exception {
        new Topics(cluster).create("widely-shared", 100, 3);
        readWhileMembersComeAndGo(cluster, "widely-shared", 100, 10);
    }

    /** What it prints is how late records came in whose partition stayed where it was, while one member left and another one joined. */
    private static void readWhileMembersComeAndGo(ClusterFixture cluster, String topic, int partitions, int size)
            throws Exception {
        Topics topics = new Topics(cluster);
        List<ConsumedRecord> read = Collections.synchronizedList(new ArrayList<>());
        Map<TopicPartition, Long> ends = new ConcurrentHashMap<>();
        AtomicBoolean stop = new AtomicBoolean();
        Thread writer = new Thread(() -> write(cluster, topic, partitions, ends, stop), "writer");
        writer.start();
        List<GroupMember> members = new ArrayList<>();
        try {
            for (int wanted : new int[] {1, size}) {
                while (members.size() < wanted) {
                    members.add(new GroupMember(cluster, topic, topic, read));
                }
                awaitShares(members, partitions);
            }
            awaitMore(read, 300);
            long calm = System.currentTimeMillis();
            members.remove(1).close();
            awaitShares(members, partitions);
            awaitMore(read, 300);
            members.add(new GroupMember(cluster, topic, topic, read));
            awaitShares(members, partitions);
            awaitMore(read, 300);
            System.out.println(Lateness.since(calm, members));

            int shards = topics.info(CoordinatorTopic.NAME).getPartitionsCount();
            FixtureBroker coordinator = topics.leader(CoordinatorTopic.NAME, CoordinatorTopic.shardOf(topic, shards));
            List<Integer> newsBefore =
                    members.stream().map(member -> member.news.size()).toList();
            members.forEach(member -> {
                member.commits.clear();
                member.slowestCommitNs.set(0);
            });
            coordinator.kill();
            awaitMore(read, 500);
            for (GroupMember member : members) {
                CompletableFuture.allOf(member.commits.toArray(CompletableFuture[]::new))
                        .get(LONG.toSeconds(), TimeUnit.SECONDS); // one that failed took no time
            }
            System.out.printf(
                    "slowest commit while the coordinator died: %d ms%n",
                    members.stream()
                                    .mapToLong(member -> member.slowestCommitNs.get())
                                    .max()
                                    .orElseThrow()
                            / 1_000_000);
            coordinator.start();
            cluster.awaitReady();
            assertThat(members.stream().map(member -> member.news.size()).toList())
                    .as("nobody loses a partition by it")
                    .isEqualTo(newsBefore);
        } finally {
            stop.set(true);
            writer.join();
            await().atMost(LONG).until(() -> positions(read).equals(ends));
            for (GroupMember member : members) {
                member.close();
            }
        }

        Map<TopicPartition, Long> next = new HashMap<>();
        for (ConsumedRecord record : read) {
            assertThat(record.offset())
                    .as("next of %s", record.topicPartition())
                    .isEqualTo(next.getOrDefault(record.topicPartition(), 0L));
            next.put(record.topicPartition(), record.offset() + 1);
        }
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            assertThat(client.groups().describe(topic).offsets()).isEqualTo(ends);
            assertThat(client.groups().describe(topic).members()).isEmpty();
        }
    }

    private static void awaitMore(List<ConsumedRecord> read, int records) {
        int before = read.size();
        await().atMost(LONG).until(() -> read.size() >= before + records);
    }

    private static void awaitShares(List<GroupMember> members, int partitions) {
        await().atMost(LONG)
                .until(() -> members.stream()
                                        .mapToInt(member -> member.reading.size())
                                        .sum()
                                == partitions
                        && members.stream().allMatch(member -> member.reading.size() >= partitions / members.size()));
    }

    /** How long after it was written each record came, apart for partitions that changed hands within a second of it. */
    private record Lateness(List<Long> stayed, List<Long> moved) {

        static Lateness since(long beginMs, List<GroupMember> members) {
            Map<TopicPartition, List<Long>> moves = new HashMap<>();
            members.forEach(member -> member.moves.forEach((tp, times) ->
                    moves.computeIfAbsent(tp, t -> new ArrayList<>()).addAll(times)));
            Lateness lateness = new Lateness(new ArrayList<>(), new ArrayList<>());
            for (GroupMember member : members) {
                member.arrivals.stream()
                        .filter(arrival -> arrival.atMs() - arrival.lateMs() > beginMs) // not what waited before
                        .forEach(arrival -> {
                            boolean near = moves.getOrDefault(arrival.partition(), List.of()).stream()
                                    .anyMatch(move -> Math.abs(arrival.atMs() - move) < 1_000);
                            (near ? lateness.moved : lateness.stayed).add(arrival.lateMs());
                        });
            }
            lateness.stayed.sort(Comparator.naturalOrder());
            lateness.moved.sort(Comparator.naturalOrder());
            return lateness;
        }

        @Override
        public String toString() {
            return "records of partitions that stayed: " + text(stayed) + "; that moved: " + text(moved);
        }

        private static String text(List<Long> sorted) {
            return sorted.isEmpty()
                    ? "none"
                    : "%,d, late p50 %d ms, p99 %d ms, max %d ms"
                            .formatted(
                                    sorted.size(),
                                    sorted.get(sorted.size() / 2),
                                    sorted.get(sorted.size() * 99 / 100),
                                    sorted.get(sorted.size() - 1));
        }
    }

    private static Map<TopicPartition, Long> positions(List<ConsumedRecord> read) {
        Map<TopicPartition, Long> positions = new ConcurrentHashMap<>();
        read.forEach(record -> positions.merge(record.topicPartition(), record.offset() + 1, Math::max));
        return positions;
    }

    private static void write(
            ClusterFixture cluster, String topic, int partitions, Map<TopicPartition, Long> ends, AtomicBoolean stop) {
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            for (int i = 0; !stop.get(); i++) {
                var unused = producer.send(
                                ProducerRecord.ofText(topic, "value-" + i).toPartition(i % partitions))
                        .thenAccept(stored -> ends.merge(stored.topicPartition(), stored.offset() + 1, Math::max));
                LockSupport.parkNanos(2_000_000);
            }
        }
    }
}
