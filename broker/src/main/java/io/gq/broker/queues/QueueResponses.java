package io.gq.broker.queues;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.Wire;
import io.gq.core.BrokerException;
import io.gq.core.LeaseLostException;
import io.gq.core.TopicId;
import io.gq.core.queue.Attempt;
import io.gq.core.queue.Job;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Letter;
import io.gq.core.queue.LetterId;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueueDepth;
import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import io.gq.core.service.QueueService;
import io.gq.proto.v1.DeadLetterFailure;
import io.gq.proto.v1.DeadLetterHeader;
import io.gq.proto.v1.DeadLetterId;
import io.gq.proto.v1.DeadLetterInfo;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.Isolation;
import io.gq.proto.v1.JobAttempt;
import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobState;
import io.gq.proto.v1.JobsResponse;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.ListDeadLettersResponse;
import io.gq.proto.v1.ListQueuesRequest;
import io.gq.proto.v1.ListQueuesResponse;
import io.gq.proto.v1.LostRecords;
import io.gq.proto.v1.OtherTypesResponse;
import io.gq.proto.v1.QueueDepthResponse;
import io.gq.proto.v1.QueueInfo;
import io.gq.proto.v1.QueuePartitionDepth;
import io.gq.proto.v1.QueueWorker;
import io.gq.proto.v1.QueueWorkersResponse;
import io.gq.proto.v1.ResolveDeadLettersResponse;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.TopicRef;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Builds responses of the gRPC Queues service. */
final class QueueResponses {

    private QueueResponses() {}

    static QueueInfo info(QueueService.Queue queue) {
        QueueInfo.Builder info = QueueInfo.newBuilder();
        queue.policy().range().fromMs().ifPresent(info::setFromTimeMs);
        queue.policy().range().toMs().ifPresent(info::setToTimeMs);
        return info.setName(queue.name())
                .setQueueId(Wire.topicId(new TopicId(queue.id().value())))
                .setTopic(TopicRef.newBuilder().setName(queue.topic()).setId(Wire.topicId(queue.topicId())))
                .setPartitions(queue.partitions())
                .setLeaseMs(queue.policy().lease().toMillis())
                .setAttemptsMax(queue.policy().attemptsMax())
                .setRetryFirstMs(queue.policy().retryFirst().toMillis())
                .setRetryMaxMs(queue.policy().retryMax().toMillis())
                .setDeadLetterTopic(queue.policy().deadLetterTopic())
                .setByKey(queue.policy().byKey())
                .setPriorities(queue.policy().priorities())
                .addAllRetryMs(queue.policy().retries().stream()
                        .map(Duration::toMillis)
                        .toList())
                .setHoldMs(queue.policy().hold().toMillis())
                .setJobs(queue.policy().jobs())
                .setRunningMax(queue.policy().limits().running())
                .setRate(queue.policy().limits().rate().toString())
                .setKeyRunningMax(queue.policy().limits().keyRunning())
                .setKeyRate(queue.policy().limits().keyRate().toString())
                .setPaused(queue.policy().paused())
                .putAllConfig(queue.policy().config())
                .build();
    }

    static ListQueuesResponse list(List<QueueService.Queue> all, ListQueuesRequest request, int featureLevel) {
        List<QueueService.Queue> matches = all.stream()
                .filter(queue ->
                        request.getName().isEmpty() || request.getName().equals(queue.name()))
                .filter(queue -> queue.name().compareTo(request.getAfter()) > 0)
                .toList();
        int max = request.getMax() > 0 ? request.getMax() : matches.size();
        return ListQueuesResponse.newBuilder()
                .addAllQueues(
                        matches.stream().limit(max).map(QueueResponses::info).toList())
                .setMore(matches.size() > max)
                .setFeatureLevel(featureLevel)
                .build();
    }

    static LeaseResponse lease(QueueService.Lease lease) {
        LeaseResponse.Builder response = LeaseResponse.newBuilder();
        IdentityHashMap<ByteBuffer, Integer> sent = new IdentityHashMap<>();
        for (Leased leased : lease.records()) {
            LeasedRecords.Builder one = LeasedRecords.newBuilder()
                    .setPartition(leased.partition())
                    .setFromOffset(leased.from())
                    .setToOffset(leased.to())
                    .setToken(leased.token())
                    .setAttempts(leased.attempts())
                    .setIsolation(isolation(leased))
                    .setLeaseMs(lease.duration().toMillis());
            leased.steps().forEach(step -> one.addSteps(StepMessages.step(step)));
            Integer before = sent.putIfAbsent(leased.batches(), response.getRecordsCount() + 1);
            response.addRecords(
                    before == null
                            ? one.setBatches(UnsafeByteOperations.unsafeWrap(leased.batches()))
                            : one.setBatchesOf(before));
        }
        return response.build();
    }

    private static Isolation isolation(Leased leased) {
        return switch (leased.isolation()) {
            case NONE -> Isolation.ISOLATION_NONE;
            case SUSPECT -> Isolation.ISOLATION_SUSPECT;
            case EXCLUSIVE -> Isolation.ISOLATION_EXCLUSIVE;
        };
    }

    static SettleResponse settled(List<@Nullable BrokerException> failures) {
        SettleResponse.Builder response = SettleResponse.newBuilder();
        for (BrokerException failure : failures) {
            int index = response.getErrorsCount();
            response.addErrors(failure == null ? Error.getDefaultInstance() : ErrorMapping.toProto(failure));
            if (failure instanceof LeaseLostException leaseLost) {
                for (LeaseLostException.Lost lost : leaseLost.lost()) {
                    response.addLost(LostRecords.newBuilder()
                            .setSettlement(index)
                            .setFromOffset(lost.from())
                            .setToOffset(lost.to()));
                }
            }
        }
        return response.build();
    }

    static QueueDepthResponse depth(List<QueueDepth> depths) {
        QueueDepthResponse.Builder response = QueueDepthResponse.newBuilder();
        depths.forEach(depth -> response.addPartitions(QueuePartitionDepth.newBuilder()
                .setPartition(depth.partition())
                .setReady(depth.ready())
                .setLeased(depth.leased())
                .setWaiting(depth.waiting())
                .setDelayed(depth.delayed())
                .setDead(depth.dying())
                .setDeadLetters(depth.deadLetters())
                .setCancelled(depth.cancelled())
                .setAcknowledged(depth.acknowledged())
                .setBuried(depth.buried())
                .setFinished(depth.finished())
                .setOldestMs(depth.oldest().toMillis())));
        return response.build();
    }

    static JobsResponse jobs(QueueService.JobPage page, boolean newestFirst) {
        return JobsResponse.newBuilder()
                .setNewestFirst(newestFirst)
                .addAllJobs(page.jobs().stream().map(QueueResponses::job).toList())
                .addAllPartitions(page.partitions())
                .putAllNextOffsets(page.nextOffsets())
                .build();
    }

    private static JobInfo job(Job job) {
        JobInfo.Builder info = JobInfo.newBuilder()
                .setId(job.id())
                .setKey(job.key())
                .setType(job.type())
                .setPriority(job.priority())
                .setPartition(job.partition())
                .setOffset(job.offset())
                .setState(state(job))
                .setAttempts(job.attempts())
                .setWorker(job.worker())
                .setDueMs(job.dueMs())
                .setRetryAtMs(job.retryAtMs())
                .setProgress(job.progress())
                .setEnqueuedMs(job.times().enqueuedMs())
                .setStartedMs(job.times().startedMs())
                .setEndedMs(job.times().endedMs())
                .setBatch(job.batch())
                .setAfterBatch(job.afterBatch())
                .setTextResult(job.resultKind() == JobResult.Kind.TEXT)
                .setDroppedReason(job.droppedReason())
                .setSupersededBy(job.workflow().supersededBy());
        job.workflow().steps().forEach(step -> info.addSteps(StepMessages.step(step)));
        Optional.ofNullable(job.workflow().awaited()).map(StepMessages::step).ifPresent(info::setAwaited);
        job.headers().forEach(header -> info.addHeaders(header(header)));
        for (Attempt attempt : job.history()) {
            info.addHistory(JobAttempt.newBuilder()
                    .setEndedMs(attempt.endedMs())
                    .setWorker(attempt.worker())
                    .setCause(attempt.text()));
        }
        if (job.letter() != null) {
            info.setLetter(id(job.letter()));
        }
        bytes(job.payload()).ifPresent(info::setPayload);
        return info.build();
    }

    static OtherTypesResponse otherTypes(List<@Nullable String> types) {
        OtherTypesResponse.Builder response = OtherTypesResponse.newBuilder();
        for (int i = 0; i < types.size(); i++) {
            String type = types.get(i);
            if (type != null) {
                response.putTypes(i, type);
            }
        }
        return response.build();
    }

    private static DeadLetterHeader header(RecordHeader header) {
        DeadLetterHeader.Builder message = DeadLetterHeader.newBuilder().setKey(header.key());
        bytes(header.value()).ifPresent(message::setValue);
        return message.build();
    }

    private static JobState state(Job job) {
        return switch (job.state()) {
            case SCHEDULED -> JobState.JOB_STATE_SCHEDULED;
            case PENDING -> JobState.JOB_STATE_PENDING;
            case IN_FLIGHT -> JobState.JOB_STATE_IN_FLIGHT;
            case COMPLETED -> JobState.JOB_STATE_COMPLETED;
            case DEAD -> JobState.JOB_STATE_DEAD;
            case CANCELLED -> JobState.JOB_STATE_CANCELLED;
            case ENDED -> JobState.JOB_STATE_ENDED;
        };
    }

    static QueueWorkersResponse workers(QueueService.WorkerPage page) {
        QueueWorkersResponse.Builder response = QueueWorkersResponse.newBuilder()
                .addAllPartitions(page.partitions())
                .setMore(page.more());
        page.unmatched()
                .forEach(group -> response.addUnmatchedBuilder()
                        .setType(group.type())
                        .addAllTags(group.tags())
                        .setJobs(group.jobs())
                        .setAtLeast(group.atLeast()));
        for (QueueService.Worker worker : page.workers()) {
            QueueWorker.Builder info = response.addWorkersBuilder()
                    .setName(worker.name())
                    .setLeased(worker.leased())
                    .setWaiting(worker.waiting())
                    .addAllTags(new TreeSet<>(worker.tags()))
                    .addAllTypes(new TreeSet<>(worker.types()));
            if (worker.sinceLastPoll() != null) {
                info.setLastPollMs(worker.sinceLastPoll().toMillis());
            }
        }
        return response.build();
    }

    static ListDeadLettersResponse letters(LetterScan.Page page) {
        return ListDeadLettersResponse.newBuilder()
                .addAllLetters(
                        page.letters().stream().map(QueueResponses::letter).toList())
                .addAllFailures(failures(page))
                .setCursor(UnsafeByteOperations.unsafeWrap(page.cursor()))
                .build();
    }

    private static DeadLetterInfo letter(Letter letter) {
        Record record = letter.record();
        DeadLetterInfo.Builder info = DeadLetterInfo.newBuilder()
                .setId(id(letter.id()))
                .setTimestampMs(record.timestampMs())
                .setTopic(letter.topic())
                .setPartition(letter.partition())
                .setOffset(record.offset())
                .setAttempts(letter.attempts())
                .setCause(letter.cause())
                .setHistory(letter.history())
                .setJobId(letter.jobId())
                .setTruncated(letter.truncated());
        bytes(record.key()).ifPresent(info::setKey);
        bytes(record.value()).ifPresent(info::setValue);
        record.headers().forEach(header -> info.addHeaders(header(header)));
        return info.build();
    }

    static ResolveDeadLettersResponse resolved(LetterScan.Page page) {
        return ResolveDeadLettersResponse.newBuilder()
                .setMatched(page.matched())
                .setResolved(page.resolved())
                .addAllJobIds(page.jobIds())
                .addAllFailures(failures(page))
                .setCursor(UnsafeByteOperations.unsafeWrap(page.cursor()))
                .build();
    }

    private static List<DeadLetterFailure> failures(LetterScan.Page page) {
        return page.failures().entrySet().stream()
                .map(failure -> DeadLetterFailure.newBuilder()
                        .setId(id(failure.getKey()))
                        .setError(ErrorMapping.toProto(failure.getValue()))
                        .build())
                .toList();
    }

    private static DeadLetterId id(LetterId id) {
        return DeadLetterId.newBuilder()
                .setPartition(id.partition())
                .setOffset(id.offset())
                .build();
    }

    private static Optional<ByteString> bytes(@Nullable ByteBuffer buffer) {
        return Optional.ofNullable(buffer).map(UnsafeByteOperations::unsafeWrap);
    }
}
