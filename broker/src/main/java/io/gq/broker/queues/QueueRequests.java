package io.gq.broker.queues;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueLimits;
import io.gq.core.QueueRange;
import io.gq.core.Rate;
import io.gq.core.queue.Job;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.service.QueueService;
import io.gq.proto.v1.AlterQueueRequest;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.DeadLetterScan;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.OtherTypesRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts requests of the gRPC Queues service. Throws INVALID_REQUEST for values that cannot be represented. */
final class QueueRequests {

    private QueueRequests() {}

    static QueueService.NewQueue newQueue(CreateQueueRequest request) {
        QueuePolicy defaults = QueuePolicy.DEFAULT;
        QueuePolicy policy = new QueuePolicy(
                orDefault(request.getLeaseMs(), defaults.lease()),
                request.getAttemptsMax() == 0 ? defaults.attemptsMax() : request.getAttemptsMax(),
                orDefault(request.getRetryFirstMs(), defaults.retryFirst()),
                orDefault(request.getRetryMaxMs(), defaults.retryMax()),
                request.getDeadLetterTopic(),
                request.getByKey(),
                request.getPriorities(),
                durations(request.getRetryMsList()),
                Duration.ofMillis(request.getHoldMs()),
                request.getJobs(),
                limits(request.getRunningMax(), request.getRate(), request.getKeyRunningMax(), request.getKeyRate()),
                false,
                range(request),
                request.getConfigMap());
        return new QueueService.NewQueue(request.getName(), request.getTopic(), request.getFromStart(), policy);
    }

    static QueuePolicy altered(QueuePolicy policy, AlterQueueRequest request) {
        QueueLimits limits = policy.limits();
        boolean newBackoff = request.hasRetries() || request.hasRetryFirstMs() || request.hasRetryMaxMs();
        return new QueuePolicy(
                        request.hasLeaseMs() ? Duration.ofMillis(request.getLeaseMs()) : policy.lease(),
                        request.hasAttemptsMax() ? request.getAttemptsMax() : policy.attemptsMax(),
                        request.hasRetryFirstMs() ? Duration.ofMillis(request.getRetryFirstMs()) : policy.retryFirst(),
                        request.hasRetryMaxMs() ? Duration.ofMillis(request.getRetryMaxMs()) : policy.retryMax(),
                        policy.deadLetterTopic(),
                        policy.byKey(),
                        request.hasPriorities() ? request.getPriorities() : policy.priorities(),
                        newBackoff ? durations(request.getRetries().getRetryMsList()) : policy.retries(),
                        request.hasHoldMs() ? Duration.ofMillis(request.getHoldMs()) : policy.hold(),
                        request.hasJobs() ? request.getJobs() : policy.jobs(),
                        limits(
                                request.hasRunningMax() ? request.getRunningMax() : limits.running(),
                                request.hasRate()
                                        ? request.getRate()
                                        : limits.rate().toString(),
                                request.hasKeyRunningMax() ? request.getKeyRunningMax() : limits.keyRunning(),
                                request.hasKeyRate()
                                        ? request.getKeyRate()
                                        : limits.keyRate().toString()),
                        request.hasPaused() ? request.getPaused() : policy.paused(),
                        policy.range(),
                        policy.config())
                .withConfig(request.getConfigMap());
    }

    private static QueueRange range(CreateQueueRequest request) {
        try {
            return QueueRange.ofMillis(
                    request.hasFromTimeMs() ? request.getFromTimeMs() : null,
                    request.hasToTimeMs() ? request.getToTimeMs() : null);
        } catch (IllegalArgumentException e) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    private static Duration orDefault(long ms, Duration fallback) {
        return ms == 0 ? fallback : Duration.ofMillis(ms);
    }

    private static List<Duration> durations(List<Long> ms) {
        return ms.stream().map(Duration::ofMillis).toList();
    }

    private static QueueLimits limits(int running, String rate, int keyRunning, String keyRate) {
        try {
            return new QueueLimits(running, Rate.of(rate), keyRunning, Rate.of(keyRate));
        } catch (IllegalArgumentException e) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    static LeaseRequest lease(io.gq.proto.v1.LeaseRequest request) {
        return new LeaseRequest(
                request.getWorker(),
                request.getCall(),
                request.getRecordsMax(),
                request.getBytesMax(),
                Set.copyOf(request.getTagsList()),
                Set.copyOf(request.getTypesList()),
                request.getConfirmsStart());
    }

    static List<Settlement> settlements(List<io.gq.proto.v1.Settlement> settlements) {
        return settlements.stream().map(QueueRequests::settlement).toList();
    }

    private static Settlement settlement(io.gq.proto.v1.Settlement one) {
        JobResult result = JobResult.of(
                one.getLongResult().isEmpty() ? one.getCause() : one.getLongResult(),
                one.getTextResult(),
                one.getDroppedReason());
        return new Settlement(
                kind(one),
                one.getPartition(),
                one.getFromOffset(),
                one.getToOffset(),
                one.getToken(),
                Duration.ofMillis(one.getDelayMs()),
                result.text(),
                result.kind());
    }

    private static Settlement.Kind kind(io.gq.proto.v1.Settlement settlement) {
        return switch (settlement.getKind()) {
            case SETTLEMENT_KIND_ACKNOWLEDGE -> Settlement.Kind.ACKNOWLEDGE;
            case SETTLEMENT_KIND_RELEASE -> Settlement.Kind.RELEASE;
            case SETTLEMENT_KIND_RETRY -> Settlement.Kind.RETRY;
            case SETTLEMENT_KIND_EXTEND -> Settlement.Kind.EXTEND;
            case SETTLEMENT_KIND_REJECT -> Settlement.Kind.REJECT;
            case SETTLEMENT_KIND_UNRECEIVED -> Settlement.Kind.UNRECEIVED;
            case SETTLEMENT_KIND_UNRECEIVED_AFTER -> Settlement.Kind.UNRECEIVED_AFTER;
            case SETTLEMENT_KIND_CANCEL -> Settlement.Kind.CANCEL;
            case SETTLEMENT_KIND_START -> Settlement.Kind.START;
            case SETTLEMENT_KIND_RUN_NOW -> Settlement.Kind.RUN_NOW;
            case SETTLEMENT_KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "settlement: " + settlement.getKindValue() + " (expected: a kind that this version knows)");
        };
    }

    static QueueService.JobQuery jobs(JobsRequest request) {
        return new QueueService.JobQuery(
                request.getIdsList(),
                request.hasKey() ? request.getKey() : null,
                request.getPayloads(),
                state(request),
                request.getMax(),
                request.getFromOffsetsMap(),
                request.getNewestFirst(),
                request.getUnconfirmed());
    }

    static List<QueueService.KnownJob> knownJobs(OtherTypesRequest request) {
        return request.getJobsList().stream()
                .map(job -> new QueueService.KnownJob(job.getId(), job.getKey(), job.getType()))
                .toList();
    }

    private static Job.@Nullable State state(JobsRequest request) {
        return switch (request.getState()) {
            case JOB_STATE_UNSPECIFIED -> null;
            case JOB_STATE_SCHEDULED -> Job.State.SCHEDULED;
            case JOB_STATE_PENDING -> Job.State.PENDING;
            case JOB_STATE_IN_FLIGHT -> Job.State.IN_FLIGHT;
            case JOB_STATE_COMPLETED -> Job.State.COMPLETED;
            case JOB_STATE_DEAD -> Job.State.DEAD;
            case JOB_STATE_CANCELLED -> Job.State.CANCELLED;
            case JOB_STATE_ENDED -> Job.State.ENDED;
            case UNRECOGNIZED ->
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "state: " + request.getStateValue() + " (expected: one that this version knows)");
        };
    }

    static LetterScan scan(DeadLetterScan scan, LetterScan.Action action) {
        return new LetterScan(
                scan.getQueue(),
                scan.getPartition(),
                action,
                scan.getCursor().asReadOnlyByteBuffer(),
                pageSize(scan.getMax()),
                scan.getIdsList().stream()
                        .map(id -> new LetterScan.Position(id.getPartition(), id.getOffset()))
                        .collect(Collectors.toSet()),
                Set.copyOf(scan.getJobIdsList()),
                scan.hasKey() ? scan.getKey().asReadOnlyByteBuffer() : null,
                scan.getCause());
    }

    static int pageSize(int max) {
        return max == 0 ? QueueService.PAGE_MAX : max;
    }
}
