package io.gq.broker.grpc;

import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.Wire;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ClusterService;
import io.gq.core.service.ClusterService.PartitionLeader;
import io.gq.core.service.ClusterService.TopicLeaders;
import io.gq.core.service.ClusterService.TopicsState;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.LeaderNews;
import io.gq.proto.v1.NewLeader;
import io.gq.proto.v1.TopicRef;
import io.gq.proto.v1.WatchLeadersRequest;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clients that watch who leads. Each is told what it was not told before, at once when a leader or a topic changes; one that reads
 * slowly is told later, and then only what still holds. Safe for use by many threads.
 */
final class LeaderWatches {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatches.class);
    private static final Duration BEAT = Duration.ofSeconds(1);

    private final ClusterService cluster;
    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
    private final Scheduler.Cancellable beating;
    private volatile boolean draining;

    LeaderWatches(ClusterService cluster, Scheduler scheduler) {
        this.cluster = cluster;
        cluster.onNews(() -> tellAll(false));
        this.beating = scheduler.every(BEAT, () -> tellAll(true));
    }

    private void tellAll(boolean always) {
        watches.forEach(watch -> tell(watch, always));
    }

    private void tell(Watch watch, boolean always) {
        try {
            watch.tell(always);
        } catch (BrokerException e) {
            end(watch, e);
        } catch (RuntimeException | Error e) {
            LOG.error("watch of leaders failed unexpectedly", e);
            end(watch, e);
        }
    }

    void add(Connection connection, WatchLeadersRequest request, ServerCallStreamObserver<LeaderNews> out) {
        Watch watch = new Watch(connection, request.getTopicsList(), out);
        out.setOnCancelHandler(() -> watches.remove(watch));
        out.setOnCloseHandler(() -> watches.remove(watch));
        out.setOnReadyHandler(() -> tell(watch, false));
        watches.add(watch);
        watch.tell(true);
        if (draining) {
            shutDown(watch);
        }
    }

    /** Ends every stream with SHUTTING_DOWN. */
    void drain() {
        draining = true;
        beating.cancel();
        watches.forEach(this::shutDown);
    }

    private void shutDown(Watch watch) {
        end(watch, new BrokerException(ErrorCode.SHUTTING_DOWN, "the broker is shutting down"));
    }

    private void end(Watch watch, Throwable cause) {
        if (watches.remove(watch)) {
            watch.end(cause);
        }
    }

    private static void add(TopicLeaders topic, LeaderNews.Builder news) {
        TopicRef ref = TopicRef.newBuilder()
                .setName(topic.name())
                .setId(Wire.topicId(topic.id()))
                .build();
        for (PartitionLeader led : topic.partitions()) {
            news.addLeaders(NewLeader.newBuilder()
                    .setTopic(ref)
                    .setPartition(led.partition())
                    .setLeader(Responses.leader(led.leader())));
        }
    }

    /** One stream. Its monitor guards it and what it was told. */
    private final class Watch {
        private final Connection connection;
        private final List<String> topics;
        private final ServerCallStreamObserver<LeaderNews> out;
        private long toldVersion = -1;
        private TopicsState toldTopics = new TopicsState(0, Map.of());
        private boolean ended;

        Watch(Connection connection, List<String> topics, ServerCallStreamObserver<LeaderNews> out) {
            this.connection = connection;
            this.topics = List.copyOf(topics);
            this.out = out;
        }

        /** @param always also where there is nothing new */
        synchronized void tell(boolean always) {
            if (ended || out.isCancelled() || !out.isReady()) {
                return;
            }
            TopicsState present = cluster.topics(connection.principal(), topics);
            LeaderNews.Builder news = LeaderNews.newBuilder();
            untoldLeaders(present).forEach(topic -> add(topic, news));
            boolean changed =
                    toldTopics.imageVersion() == 0 || !present.topics().equals(toldTopics.topics());
            if (changed) {
                toldTopics = present;
            }
            if (always || changed || news.getLeadersCount() > 0) {
                out.onNext(news.setTopicsVersion(toldTopics.imageVersion()).build());
            }
        }

        /** A partition can have its leader before this broker knows it, so a topic that is new or has changed is sent in full. */
        private List<TopicLeaders> untoldLeaders(TopicsState present) {
            long since = toldVersion;
            toldVersion = cluster.leadersVersion();
            if (since < 0) {
                return cluster.leaders(connection.principal(), connection.listener(), topics);
            }
            Set<String> altered = new HashSet<>();
            present.topics().forEach((name, topic) -> {
                if (!Objects.equals(topic, toldTopics.topics().get(name))) {
                    altered.add(name);
                }
            });
            List<TopicLeaders> untold = new ArrayList<>();
            if (since != toldVersion) {
                untold.addAll(cluster.leadersSince(connection.principal(), connection.listener(), topics, since));
                untold.removeIf(topic -> altered.contains(topic.name()));
            }
            if (!altered.isEmpty()) {
                untold.addAll(cluster.leaders(connection.principal(), connection.listener(), List.copyOf(altered)));
            }
            return untold;
        }

        synchronized void end(Throwable cause) {
            if (!ended && !out.isCancelled()) {
                out.onError(ErrorMapping.toStatus(cause));
            }
            ended = true;
        }
    }
}
