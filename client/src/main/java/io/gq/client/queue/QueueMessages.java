package io.gq.client.queue;

import io.gq.core.QueueLimits;
import io.gq.core.QueueRange;
import io.gq.core.Rate;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordHeader;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.DeadLetterId;
import io.gq.proto.v1.DeadLetterInfo;
import io.gq.proto.v1.QueueInfo;
import io.gq.proto.v1.QueuePartitionDepth;
import io.gq.proto.v1.QueueWorker;
import java.time.Duration;
import java.util.Optional;

/** Converts between the public queue types and protocol messages. */
final class QueueMessages {

    private QueueMessages() {}

    static CreateQueueRequest.Builder request(NewQueue queue) {
        CreateQueueRequest.Builder request = CreateQueueRequest.newBuilder();
        queue.range().fromMs().ifPresent(request::setFromTimeMs);
        queue.range().toMs().ifPresent(request::setToTimeMs);
        return request.setName(queue.name())
                .setTopic(queue.topic())
                .setFromStart(queue.fromStart())
                .setLeaseMs(queue.lease().toMillis())
                .setAttemptsMax(queue.attemptsMax())
                .setRetryFirstMs(queue.retryFirst().toMillis())
                .setRetryMaxMs(queue.retryMax().toMillis())
                .setDeadLetterTopic(queue.deadLetterTopic())
                .setByKey(queue.byKey())
                .setPriorities(queue.priorities())
                .addAllRetryMs(queue.retries().stream().map(Duration::toMillis).toList())
                .setHoldMs(queue.hold().toMillis())
                .setJobs(queue.jobs())
                .putAllConfig(queue.config())
                .setRunningMax(queue.limits().running())
                .setRate(queue.limits().rate().toString())
                .setKeyRunningMax(queue.limits().keyRunning())
                .setKeyRate(queue.limits().keyRate().toString());
    }

    static QueueDescription description(QueueInfo queue) {
        return new QueueDescription(
                queue.getName(),
                queue.getTopic().getName(),
                queue.getPartitions(),
                Duration.ofMillis(queue.getLeaseMs()),
                queue.getAttemptsMax(),
                Duration.ofMillis(queue.getRetryFirstMs()),
                Duration.ofMillis(queue.getRetryMaxMs()),
                queue.getDeadLetterTopic(),
                queue.getByKey(),
                queue.getPriorities(),
                queue.getRetryMsList().stream().map(Duration::ofMillis).toList(),
                Duration.ofMillis(queue.getHoldMs()),
                queue.getJobs(),
                new QueueLimits(
                        queue.getRunningMax(),
                        Rate.of(queue.getRate()),
                        queue.getKeyRunningMax(),
                        Rate.of(queue.getKeyRate())),
                queue.getPaused(),
                QueueRange.ofMillis(
                        queue.hasFromTimeMs() ? queue.getFromTimeMs() : null,
                        queue.hasToTimeMs() ? queue.getToTimeMs() : null),
                queue.getConfigMap());
    }

    static QueueDepth depth(QueuePartitionDepth depth) {
        return new QueueDepth(
                depth.getReady(),
                depth.getLeased(),
                depth.getWaiting(),
                depth.getDead(),
                depth.getAcknowledged(),
                depth.getBuried(),
                Duration.ofMillis(depth.getOldestMs()),
                depth.getDelayed(),
                depth.hasDeadLetters() ? depth.getDeadLetters() : depth.getDead() + depth.getBuried(),
                depth.getCancelled(),
                depth.getFinished());
    }

    static WorkerDescription worker(QueueWorker worker) {
        return new WorkerDescription(
                worker.getName(),
                worker.getLeased(),
                worker.getWaiting(),
                worker.hasLastPollMs() ? Optional.of(Duration.ofMillis(worker.getLastPollMs())) : Optional.empty(),
                worker.getTagsList(),
                worker.getTypesList());
    }

    static DeadLetter.Id id(DeadLetterId id) {
        return new DeadLetter.Id(id.getPartition(), id.getOffset());
    }

    static DeadLetter letter(DeadLetterInfo letter) {
        return new DeadLetter(
                id(letter.getId()),
                letter.getTimestampMs(),
                new TopicPartition(letter.getTopic(), letter.getPartition()),
                letter.getOffset(),
                letter.getAttempts(),
                letter.getCause(),
                letter.getHistory(),
                letter.getJobId(),
                letter.hasKey() ? letter.getKey().asReadOnlyByteBuffer() : null,
                letter.hasValue() ? letter.getValue().asReadOnlyByteBuffer() : null,
                letter.getHeadersList().stream()
                        .map(header -> new RecordHeader(
                                header.getKey(),
                                header.hasValue() ? header.getValue().asReadOnlyByteBuffer() : null))
                        .toList(),
                letter.getTruncated());
    }
}
