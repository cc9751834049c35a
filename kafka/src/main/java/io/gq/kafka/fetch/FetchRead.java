package io.gq.kafka.fetch;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.BufferLoan;
import io.gq.core.service.FetchService.FetchQuery;
import io.gq.core.service.FetchService.Fetched;
import io.gq.core.service.FetchService.IdlePartition;
import io.gq.core.service.FetchService.Locality;
import io.gq.core.service.FetchService.PartitionQuery;
import io.gq.core.service.ReadLevel;
import io.gq.core.service.TopicSpec;
import io.gq.kafka.api.FileBatches;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaConfig;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.LeaderHint;
import io.gq.kafka.api.RequestContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** One long poll of a Fetch request, over partitions that this broker leads, or follows in the consumer's rack (KIP-392). Used once. */
final class FetchRead {
    static final int TOPIC_ID_VERSION_MIN = 13;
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
    private final BufferLoan loan = new BufferLoan();
    private final ReturnToLeader returns;
    private @Nullable FetchQuery query;
    private boolean anyRejected;

    /** @param query null if the partition was rejected without a read */
    private record Read(WantedPartition wanted, @Nullable PartitionQuery query, PartitionData result) {}

    /** @param startNanos when the request's wait started */
    FetchRead(
            KafkaEnvironment env,
            RequestContext context,
            FetchRequestData request,
            long startNanos,
            List<WantedPartition> partitions) {
        this.env = env;
        this.context = context;
        this.request = request;
        this.config = env.config();
        this.returns = new ReturnToLeader(env.services().cluster(), context);
        this.startNanos = startNanos;
        partitions.forEach(this::plan);
        context.loan().add(loan::close);
    }

    private void plan(WantedPartition wanted) {
        WantedPartition.Key key = wanted.key();
        PartitionData result = new PartitionData()
                .setPartitionIndex(key.partition())
                .setHighWatermark(-1)
                .setRecords(MemoryRecords.EMPTY);
        PartitionQuery planned = null;
        try {
            if (request.replicaId() >= 0 || request.replicaState().replicaId() >= 0) {
                throw Errors.TOPIC_AUTHORIZATION_FAILED.exception("A Kafka client cannot fetch as a replica.");
            }
            TopicSpec spec = context.version() >= TOPIC_ID_VERSION_MIN
                    ? env.topics().spec(context.principal(), key.topicId())
                    : env.topics().spec(key.topic());
            LeaderEpochs.check(env.services().cluster(), context, spec, key.partition(), wanted.leaderEpoch());
            int bytesMax = clamp(wanted.bytesMax(), config.fetchPartitionBytesMax());
            planned = new PartitionQuery(spec, key.partition(), wanted.offset(), bytesMax, 0, 0);
        } catch (BrokerException | ApiException e) {
            reject(key, result, e);
        }
        reads.add(new Read(wanted, planned, result));
    }

    /** @param interrupt completes when a partition of the session that is not read here has changed; null without a session */
    CompletableFuture<List<Fetched>> poll(@Nullable CompletableFuture<Void> interrupt) {
        boolean immediate = anyRejected || request.minBytes() <= 0 || (reads.isEmpty() && interrupt == null);
        long waitedMs = (env.nanoTime().getAsLong() - startNanos) / 1_000_000;
        long waitMs = immediate
                ? 0
                : Math.max(
                        0,
                        clamp(request.maxWaitMs(), (int) config.fetchWaitMax().toMillis()) - waitedMs);
        int limit = Math.min(config.fetchBytesMax(), context.connection().fetchBytesMax());
        query = new FetchQuery(
                reads.stream().map(Read::query).filter(Objects::nonNull).toList(),
                Duration.ofMillis(waitMs),
                Math.min(request.minBytes(), limit),
                // Without budget, the read only has to find the partitions' offsets and errors.
                hasBudget() ? clamp(request.maxBytes(), limit) : 1,
                ReadLevel.LEADER,
                Isolations.of(request.isolationLevel()),
                request.rackId().isEmpty() ? null : new Locality(request.rackId(), context.listener()),
                loan,
                waitMs == 0 ? null : interrupt,
                context.sendsFiles());
        return fetch(query);
    }

    private CompletableFuture<List<Fetched>> fetch(FetchQuery next) {
        return env.services().fetch().fetch(context.principal(), next);
    }

    /** Returns whether the poll ended only because another partition has changed. */
    boolean wasInterrupted(List<Fetched> fetched) {
        FetchQuery polled = Objects.requireNonNull(query);
        return polled.interrupt() != null && polled.interrupt().isDone() && !polled.isSatisfiedBy(fetched);
    }

    /** Releases the poll's batches instead of responding with them. */
    void discard() {
        loan.close();
    }

    /** @param select returns the partitions that the response lists */
    CompletableFuture<FetchResponseData> respond(List<Fetched> fetched, UnaryOperator<List<PartitionResult>> select) {
        FetchQuery polled = Objects.requireNonNull(query);
        if (hasBudget() || fetched.isEmpty()) {
            return GapReader.readPast(polled, fetched, this::fetch)
                    .thenApply(read -> list(select.apply(results(polled, read, false))));
        }
        env.metrics().refused(ErrorCode.THROTTLED);
        return Futures.delayed(env.scheduler(), THROTTLE_DELAY, list(select.apply(results(polled, fetched, true))));
    }

    private List<PartitionResult> results(FetchQuery polled, List<Fetched> partitions, boolean throttled) {
        List<PartitionResult> results = new ArrayList<>(reads.size());
        int bytes = 0;
        int next = 0;
        for (Read read : reads) {
            IdlePartition idle = null;
            if (read.query() != null) {
                Fetched fetched = partitions.get(next++);
                describe(read, read.query(), fetched);
                if (!throttled && fetched.error() == null && fetched.bytes() > 0) {
                    bytes += addRecords(read, polled, read.query(), fetched, bytes);
                }
                idle = idle(polled, read.query(), fetched);
            }
            results.add(new PartitionResult(read.wanted().key(), read.result(), idle));
        }
        env.metrics().fetchDone(request.rackId(), bytes, env.nanoTime().getAsLong() - startNanos);
        return results;
    }

    private void describe(Read read, PartitionQuery asked, Fetched fetched) {
        if (fetched.error() != null) {
            reject(read.wanted().key(), read.result(), fetched.error());
            redirectRejected(read, asked);
            return;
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
    }

    /** Returns the size of the records that it has added to those of the earlier partitions. */
    private int addRecords(Read read, FetchQuery polled, PartitionQuery asked, Fetched fetched, int earlierBytes) {
        int bytesLeft = polled.bytesMax() - earlierBytes;
        BaseRecords records = fetched.file() != null
                ? new FileBatches(fetched.file())
                : ReadFilter.apply(
                        fetched.batches(),
                        Math.min(asked.bytesMax(), bytesLeft),
                        fetched.endOffset(polled.isolation()),
                        fetched.endsInAbort() && request.isolationLevel() != READ_COMMITTED);
        // Only the first batch of a response may exceed the limits; librdkafka disconnects if a response is too large.
        int size = records.sizeInBytes();
        if (earlierBytes > 0 && size > bytesLeft) {
            return 0;
        }
        read.result().setRecords(records);
        return size;
    }

    /** An offset above the high watermark is not idle, because a follower rejects it when the wait ends. */
    private static @Nullable IdlePartition idle(FetchQuery polled, PartitionQuery asked, Fetched fetched) {
        boolean atEnd = fetched.error() == null
                && fetched.preferredReplica() == null
                && fetched.bytes() == 0
                && asked.offset() >= fetched.endOffset(polled.isolation())
                && asked.offset() <= fetched.highWatermark();
        return atEnd
                ? new IdlePartition(
                        asked.topic(),
                        asked.partition(),
                        fetched.highWatermark(),
                        fetched.lastStableOffset(),
                        polled.locality())
                : null;
    }

    private FetchResponseData list(List<PartitionResult> results) {
        FetchableTopicResponse topic = null;
        for (PartitionResult result : results) {
            WantedPartition.Key key = result.key();
            if (topic == null
                    || !topic.topicId().equals(key.topicId())
                    || !topic.topic().equals(key.topic())) {
                topic = new FetchableTopicResponse().setTopic(key.topic()).setTopicId(key.topicId());
                response.responses().add(topic);
            }
            topic.partitions().add(result.data());
        }
        return response;
    }

    private boolean hasBudget() {
        return env.services().budgets().fetch().hasRoom()
                && context.connection().fetchBytesMax() > 0;
    }

    private void reject(WantedPartition.Key key, PartitionData result, RuntimeException failure) {
        anyRejected = true;
        env.metrics().failed(failure);
        Errors error = KafkaErrors.ofRead(failure);
        result.setErrorCode(error.code());
        if (context.version() < LEADER_HINT_VERSION_MIN
                || (error != Errors.NOT_LEADER_OR_FOLLOWER && error != Errors.FENCED_LEADER_EPOCH)) {
            return;
        }
        LeaderHint.find(env.services().cluster(), context, key.topic(), key.topicId(), key.partition())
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
    private void redirectRejected(Read read, PartitionQuery query) {
        if (!request.rackId().isEmpty()
                && Errors.forCode(read.result().errorCode()).exception() instanceof RetriableException) {
            returns.leader(
                            query.topic().name(),
                            query.partition(),
                            read.wanted().leaderEpoch())
                    .ifPresent(leader -> read.result().setPreferredReadReplica(leader.value()));
        }
    }

    private static int clamp(int requested, int max) {
        return Math.max(0, Math.min(requested, max));
    }
}
