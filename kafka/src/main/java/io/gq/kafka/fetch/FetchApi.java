package io.gq.kafka.fetch;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.FetchService.FetchQuery;
import io.gq.core.service.FetchService.Fetched;
import io.gq.core.service.FetchService.Locality;
import io.gq.core.service.FetchService.PartitionQuery;
import io.gq.core.service.ReadLevel;
import io.gq.core.service.TopicSpec;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.BatchRanges;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaConfig;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.LeaderHint;
import io.gq.kafka.api.RequestContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * One Fetch request: a long poll over partitions that this broker leads, or follows in the consumer's rack (KIP-392). Fetch sessions are
 * declined, so every request is complete.
 */
public final class FetchApi {
    private static final int TOPIC_ID_VERSION_MIN = 13;
    private static final int LEADER_HINT_VERSION_MIN = 16;
    private static final byte READ_COMMITTED = 1;

    /** Keeps consumers from spinning while the fetch budget is exhausted. */
    private static final Duration THROTTLE_DELAY = Duration.ofMillis(50);

    private final KafkaEnvironment env;
    private final RequestContext context;
    private final FetchRequestData request;
    private final KafkaConfig config;
    private final long startNanos;
    private final FetchResponseData response = new FetchResponseData();
    private final List<Read> reads = new ArrayList<>();
    private final ReturnToLeader returns;
    private boolean anyRejected;

    /** A partition that is passed to the service, and its place in the response. */
    private record Read(FetchTopic topic, PartitionQuery query, int leaderEpoch, PartitionData result) {}

    private FetchApi(KafkaEnvironment env, RequestContext context, FetchRequestData request) {
        this.env = env;
        this.context = context;
        this.request = request;
        this.config = env.config();
        this.returns = new ReturnToLeader(env.services().cluster(), context);
        this.startNanos = env.nanoTime().getAsLong();
    }

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        apis.add(
                FetchRequestData.class,
                4,
                18,
                KafkaErrors::ofRead,
                (context, request) -> new FetchApi(env, context, request).run());
    }

    private CompletableFuture<FetchResponseData> run() {
        if (request.sessionEpoch() != 0 && request.sessionEpoch() != -1) {
            return completedFuture(response.setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code()));
        }
        if (!request.rackId().isEmpty()) {
            context.connection().namedRack();
        }
        request.topics().forEach(this::plan);
        if (reads.isEmpty()) {
            return completedFuture(response);
        }
        boolean immediate = anyRejected || request.minBytes() <= 0;
        int waitMs = immediate
                ? 0
                : clamp(request.maxWaitMs(), (int) config.fetchWaitMax().toMillis());
        // Without budget, the read only has to find the partitions' offsets and errors.
        int bytesMax = hasBudget()
                ? clamp(
                        request.maxBytes(),
                        Math.min(config.fetchBytesMax(), context.connection().fetchBytesMax()))
                : 1;
        FetchQuery query = new FetchQuery(
                reads.stream().map(Read::query).toList(),
                Duration.ofMillis(waitMs),
                Math.min(
                        request.minBytes(),
                        Math.min(config.fetchBytesMax(), context.connection().fetchBytesMax())),
                bytesMax,
                ReadLevel.LEADER,
                Isolations.of(request.isolationLevel()),
                request.rackId().isEmpty() ? null : new Locality(request.rackId(), context.listener()));
        return fetch(query)
                .thenCompose(fetched -> hasBudget()
                        ? GapReader.readPast(query, fetched, this::fetch)
                                .thenCompose(read -> respond(query, read, false))
                        : respond(query, fetched, true));
    }

    private CompletableFuture<List<Fetched>> fetch(FetchQuery query) {
        return env.services().fetch().fetch(context.principal(), query);
    }

    private void plan(FetchTopic topic) {
        FetchableTopicResponse results =
                new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
        for (FetchPartition partition : topic.partitions()) {
            PartitionData result = new PartitionData()
                    .setPartitionIndex(partition.partition())
                    .setHighWatermark(-1)
                    .setRecords(MemoryRecords.EMPTY);
            results.partitions().add(result);
            try {
                if (request.replicaId() >= 0 || request.replicaState().replicaId() >= 0) {
                    throw Errors.TOPIC_AUTHORIZATION_FAILED.exception("A Kafka client cannot fetch as a replica.");
                }
                TopicSpec spec = context.version() >= TOPIC_ID_VERSION_MIN
                        ? env.topics().spec(context.principal(), topic.topicId())
                        : env.topics().spec(topic.topic());
                LeaderEpochs.check(
                        env.services().cluster(), context, spec, partition.partition(), partition.currentLeaderEpoch());
                int bytesMax = clamp(partition.partitionMaxBytes(), config.fetchPartitionBytesMax());
                reads.add(new Read(
                        topic,
                        new PartitionQuery(spec, partition.partition(), partition.fetchOffset(), bytesMax, 0, 0),
                        partition.currentLeaderEpoch(),
                        result));
            } catch (BrokerException | ApiException e) {
                reject(topic, result, e);
            }
        }
        if (!results.partitions().isEmpty()) {
            response.responses().add(results);
        }
    }

    private CompletableFuture<FetchResponseData> respond(
            FetchQuery query, List<Fetched> partitions, boolean throttled) {
        int bytes = 0;
        for (int i = 0; i < partitions.size(); i++) {
            Read read = reads.get(i);
            Fetched fetched = partitions.get(i);
            if (fetched.error() != null) {
                reject(read.topic(), read.result(), fetched.error());
                redirectRejected(read);
                continue;
            }
            // The service has removed aborted batches, so the client has none to skip.
            read.result()
                    .setHighWatermark(fetched.highWatermark())
                    .setLastStableOffset(fetched.lastStableOffset())
                    .setLogStartOffset(fetched.logStartOffset())
                    .setAbortedTransactions(request.isolationLevel() == READ_COMMITTED ? List.of() : null);
            if (fetched.preferredReplica() != null) {
                read.result().setPreferredReadReplica(fetched.preferredReplica().value());
            }
            if (throttled || !fetched.batches().hasRemaining()) {
                continue;
            }
            int bytesLeft = query.bytesMax() - bytes;
            BatchRanges records = ReadFilter.apply(
                    fetched.batches(),
                    Math.min(read.query().bytesMax(), bytesLeft),
                    GapReader.endOffset(fetched, query.isolation()),
                    fetched.endsInAbort() && request.isolationLevel() != READ_COMMITTED);
            // Only the first batch of a response may exceed the limits; librdkafka disconnects if a response is too
            // large.
            int size = records.sizeInBytes();
            if (bytes == 0 || size <= bytesLeft) {
                read.result().setRecords(records);
                bytes += size;
            }
        }
        env.metrics().fetchDone(request.rackId(), bytes, env.nanoTime().getAsLong() - startNanos);
        if (!throttled) {
            return completedFuture(response);
        }
        env.metrics().refused(ErrorCode.THROTTLED);
        return Futures.delayed(env.scheduler(), THROTTLE_DELAY, response);
    }

    private boolean hasBudget() {
        return env.services().budgets().fetch().hasRoom()
                && context.connection().fetchBytesMax() > 0;
    }

    private void reject(FetchTopic topic, PartitionData result, RuntimeException failure) {
        anyRejected = true;
        env.metrics().failed(failure);
        Errors error = KafkaErrors.ofRead(failure);
        result.setErrorCode(error.code());
        if (context.version() < LEADER_HINT_VERSION_MIN
                || (error != Errors.NOT_LEADER_OR_FOLLOWER && error != Errors.FENCED_LEADER_EPOCH)) {
            return;
        }
        LeaderHint.find(env.services().cluster(), context, topic.topic(), topic.topicId(), result.partitionIndex())
                .ifPresent(hint -> {
                    result.currentLeader().setLeaderId(hint.node()).setLeaderEpoch(hint.epoch());
                    if (response.nodeEndpoints().find(hint.node()) == null) {
                        response.nodeEndpoints()
                                .add(new NodeEndpoint()
                                        .setNodeId(hint.node())
                                        .setHost(hint.address().host())
                                        .setPort(hint.address().port())
                                        .setRack(hint.rack()));
                    }
                });
    }

    /** The error stays, because the Java consumer leaves a follower on that, and would keep a preferred replica after a leader change. */
    private void redirectRejected(Read read) {
        if (!request.rackId().isEmpty()
                && Errors.forCode(read.result().errorCode()).exception() instanceof RetriableException) {
            returns.leader(read.query().topic().name(), read.query().partition(), read.leaderEpoch())
                    .ifPresent(leader -> read.result().setPreferredReadReplica(leader.value()));
        }
    }

    private static int clamp(int requested, int max) {
        return Math.max(0, Math.min(requested, max));
    }
}
