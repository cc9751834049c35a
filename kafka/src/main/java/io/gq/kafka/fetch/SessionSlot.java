package io.gq.kafka.fetch;

import io.gq.core.service.ByteBudget;
import io.gq.kafka.api.KafkaMetrics;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The fetch session of one connection, with its id, epoch and share of the broker's memory. Clients open a new session after a disconnect,
 * so a session ends with its connection: none needs to be evicted, and no other client can use it. Thread-safe.
 */
final class SessionSlot {

    private final ByteBudget memory;
    private final RandomGenerator random;
    private final KafkaMetrics metrics;
    private @Nullable FetchSession session;
    private int id;
    private int nextEpoch;
    private boolean usesTopicIds;
    private byte isolation;
    private int rackHash;
    private long chargedBytes;
    private boolean closed;

    record Opened(FetchSession session, int id) {}

    /** @param memory shared by all connections */
    SessionSlot(ByteBudget memory, RandomGenerator random, KafkaMetrics metrics) {
        this.memory = memory;
        this.random = random;
        this.metrics = metrics;
    }

    /**
     * Opens, continues or closes the session, as the request's epoch demands.
     *
     * @return null if the request is to be served without a session
     * @throws ApiException if the client must start again with a full request
     */
    synchronized @Nullable Opened advance(FetchRequestData request, boolean topicIds) {
        if (request.sessionEpoch() == FetchMetadata.FINAL_EPOCH) {
            if (request.sessionId() == id) {
                drop();
            }
            return null;
        }
        if (request.sessionEpoch() == FetchMetadata.INITIAL_EPOCH) {
            drop();
            return closed || request.topics().isEmpty() ? null : open(request, topicIds);
        }
        FetchSession current = session;
        if (current == null || request.sessionId() != id) {
            throw Errors.FETCH_SESSION_ID_NOT_FOUND.exception();
        }
        if (request.sessionEpoch() != nextEpoch) {
            throw Errors.INVALID_FETCH_SESSION_EPOCH.exception();
        }
        if (topicIds != usesTopicIds) {
            throw Errors.FETCH_SESSION_TOPIC_ID_ERROR.exception();
        }
        if (!update(current, request, forgotten(request))) {
            throw Errors.FETCH_SESSION_ID_NOT_FOUND.exception();
        }
        return new Opened(current, id);
    }

    private @Nullable Opened open(FetchRequestData request, boolean topicIds) {
        FetchSession opened = new FetchSession();
        session = opened;
        id = random.nextInt(1, Integer.MAX_VALUE);
        usesTopicIds = topicIds;
        return update(opened, request, List.of()) ? new Opened(opened, id) : null;
    }

    private static List<WantedPartition.Key> forgotten(FetchRequestData request) {
        return request.forgottenTopicsData().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new WantedPartition.Key(topic.topic(), topic.topicId(), partition)))
                .toList();
    }

    /** Returns false, and drops the session, if it has outgrown the memory that is left. */
    private boolean update(FetchSession current, FetchRequestData request, List<WantedPartition.Key> forgotten) {
        current.update(WantedPartition.in(request), forgotten);
        long growth = current.bytes() - chargedBytes;
        charge(growth);
        if (growth > 0 && memory.used() > memory.limit()) {
            drop();
            metrics.fetchSessionDeclined();
            return false;
        }
        // Both decide whether a partition is idle.
        if (request.isolationLevel() != isolation || request.rackId().hashCode() != rackHash) {
            current.activateAll();
        }
        isolation = request.isolationLevel();
        rackHash = request.rackId().hashCode();
        nextEpoch = FetchMetadata.nextEpoch(request.sessionEpoch());
        return true;
    }

    private void charge(long bytes) {
        if (bytes != 0) {
            memory.charge(bytes);
            chargedBytes += bytes;
            metrics.fetchSessionsGrew(bytes);
        }
    }

    private void drop() {
        if (session != null) {
            session.close();
            session = null;
            charge(-chargedBytes);
        }
    }

    /** The connection has closed. */
    synchronized void close() {
        closed = true;
        drop();
    }
}
