package io.gq.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.GroupSettings;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.testing.ManualScheduler;
import io.gq.testing.Seeds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/** A shard with three replicas and one log, in one thread and simulated time: leaders change, appends take time, and some are never answered. */
final class SimulatedShard {

    private static final int BATCH_BYTES_MAX = 1 << 20;
    private static final int BYTES_IN_FLIGHT_MAX = 4 << 20;

    final ManualScheduler scheduler = new ManualScheduler();
    final SimulatedCluster cluster = new SimulatedCluster(this);
    final List<GroupCoordinator> replicas = new ArrayList<>();
    final List<Integer> rebalances = new ArrayList<>();
    final List<Duration> unread = new ArrayList<>();
    private final GroupMetrics metrics = new GroupMetrics() {
        @Override
        public void rebalanced(int partitionsMoved) {
            rebalances.add(partitionsMoved);
        }

        @Override
        public void readAgain(long unreadNanos) {
            unread.add(Duration.ofNanos(unreadNanos));
        }
    };
    private final Seeds seeds;
    private final List<ByteBuffer> records = new ArrayList<>();
    private final TreeMap<String, Integer> topics = new TreeMap<>();
    private final Map<String, Set<String>> shareQueues = new TreeMap<>();
    private Duration paused = Duration.ZERO;
    private int logStart;
    private int catalogVersion = 1;
    private int leader;
    private boolean troubled;
    private Predicate<CoordinatorCommand> throttled = command -> false;
    private int bytesInFlight;
    private int featureLevel = Feature.LEVEL_KNOWN;

    SimulatedShard(Seeds seeds, long snapshotBytesMin) {
        this.seeds = seeds;
        for (int i = 0; i < 3; i++) {
            replicas.add(replica(i, snapshotBytesMin));
        }
        replicas.get(0).lead();
        scheduler.every(Duration.ofMillis(500), () -> replicas.forEach(GroupCoordinator::removeSilent));
        scheduler.every(Duration.ofSeconds(1), () -> replicas.forEach(GroupCoordinator::review));
    }

    private GroupCoordinator replica(int number, long snapshotBytesMin) {
        return new GroupCoordinator(
                new Log(number),
                this::catalog,
                cluster,
                scheduler,
                () -> Duration.between(
                                io.gq.testing.ManualClock.START,
                                scheduler.clock().instant())
                        .plus(paused)
                        .toNanos(),
                seeds.split().random(),
                metrics,
                snapshotBytesMin);
    }

    GroupCoordinator leader() {
        return replicas.get(leader);
    }

    /** From now on one append in ten fails, and may be in the log all the same. */
    void trouble(boolean on) {
        troubled = on;
    }

    /** From now on, a batch with a matching command is rejected. */
    void throttle(Predicate<CoordinatorCommand> commands) {
        throttled = commands;
    }

    /** Everything that was ever appended. */
    List<CoordinatorCommand> commands() {
        return records.stream().map(SimulatedShard::parse).toList();
    }

    private static CoordinatorCommand parse(ByteBuffer record) {
        try {
            return CoordinatorCommand.parseFrom(record.duplicate());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** Lets time pass in which the coordinator neither runs nor receives anything. */
    void pause(Duration duration) {
        paused = paused.plus(duration);
    }

    void changeLeader() {
        leader().follow();
        leader = (leader + 1) % replicas.size();
        leader().lead();
    }

    void topic(String name, int partitions) {
        topics.put(name, partitions);
        catalogVersion++;
    }

    void deleteTopic(String name) {
        topics.remove(name);
        catalogVersion++;
    }

    void shareQueues(String group, String... onTopics) {
        shareQueues.put(group, Set.of(onTopics));
        catalogVersion++;
    }

    /** Lets an append complete. */
    <T> T await(CompletableFuture<T> call) {
        scheduler.advance(Duration.ofMillis(20));
        assertThat(call).isDone();
        return call.join();
    }

    static void assertFails(ErrorCode code, Runnable call) {
        Throwable failure = catchThrowable(call::run);
        assertThat(failure instanceof CompletionException ? failure.getCause() : failure)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    void featureLevel(int level) {
        featureLevel = level;
        catalogVersion++;
    }

    static ByteString id(String topic) {
        return Ids.of(topicId(topic));
    }

    static io.gq.core.TopicId topicId(String topic) {
        return new io.gq.core.TopicId(new java.util.UUID(topic.hashCode(), 1));
    }

    /** A replica that comes anew and knows only what is left of the log. */
    GroupMachine replayed() {
        GroupMachine machine = new GroupMachine();
        for (int offset = logStart; offset < records.size(); offset++) {
            machine.apply(offset, records.get(offset).duplicate());
        }
        return machine;
    }

    int records() {
        return records.size();
    }

    int logStart() {
        return logStart;
    }

    private TopicCatalog catalog() {
        int version = catalogVersion;
        List<TopicCatalog.Topic> all = new ArrayList<>();
        topics.forEach((name, partitions) ->
                all.add(new TopicCatalog.Topic(id(name), name, Collections.nCopies(partitions, Set.of()))));
        return new TopicCatalog() {
            @Override
            public long version() {
                return version;
            }

            @Override
            public Features features() {
                return () -> featureLevel;
            }

            @Override
            public Collection<Topic> topics() {
                return all;
            }

            @Override
            public GroupSettings settings(String group) {
                return GroupSettings.DEFAULT;
            }

            @Override
            public Map<String, List<Topic>> shareGroups() {
                Map<String, List<Topic>> groups = new TreeMap<>();
                shareQueues.forEach((group, names) -> groups.put(
                        group,
                        all.stream()
                                .filter(topic -> names.contains(topic.name()))
                                .toList()));
                return groups;
            }
        };
    }

    private final class Log implements ShardLog {

        private final int number;

        Log(int number) {
            this.number = number;
        }

        @Override
        public CompletableFuture<Long> append(List<ByteBuffer> batch) {
            int bytes = batch.stream().mapToInt(ByteBuffer::remaining).sum();
            if (bytes > BATCH_BYTES_MAX) {
                return CompletableFuture.failedFuture(new BrokerException(ErrorCode.MESSAGE_TOO_LARGE, "too large"));
            }
            if (bytesInFlight + bytes > BYTES_IN_FLIGHT_MAX
                    || batch.stream().map(SimulatedShard::parse).anyMatch(throttled)) {
                return CompletableFuture.failedFuture(new BrokerException(ErrorCode.THROTTLED, "throttled"));
            }
            bytesInFlight += bytes;
            CompletableFuture<Long> appended = new CompletableFuture<>();
            boolean fails = troubled && seeds.oneIn(10);
            boolean lands = !fails || seeds.oneIn(2);
            scheduler.after(Duration.ofMillis(5), () -> {
                bytesInFlight -= bytes;
                if (number != leader) {
                    appended.completeExceptionally(new BrokerException(ErrorCode.NOT_LEADER, "replaced"));
                    return;
                }
                long first = records.size();
                if (lands) {
                    for (ByteBuffer record : batch) {
                        records.add(record);
                        replicas.forEach(replica -> replica.apply(records.size() - 1, record.duplicate()));
                    }
                }
                if (fails) {
                    appended.completeExceptionally(new BrokerException(ErrorCode.OUTCOME_UNKNOWN, "no answer"));
                } else {
                    appended.complete(first);
                }
            });
            return appended;
        }

        @Override
        public CompletableFuture<Void> barrier() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void trim(long offset) {
            logStart = (int) offset;
        }
    }

    /** Partitions of a topic, for assertions. */
    static Set<Integer> all(int partitions) {
        Set<Integer> all = new HashSet<>();
        for (int partition = 0; partition < partitions; partition++) {
            all.add(partition);
        }
        return all;
    }
}
