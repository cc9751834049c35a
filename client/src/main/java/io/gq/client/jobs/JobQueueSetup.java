package io.gq.client.jobs;

import com.google.protobuf.ByteString;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.Futures;
import io.gq.client.internal.TopicView;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import io.gq.core.ErrorCode;
import io.gq.core.QueueLimits;
import io.gq.core.queue.JobTopics;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.service.ReadLevel;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Creates a job queue, or checks that an existing queue and its topic can hold jobs. */
final class JobQueueSetup {

    private static final Duration OPEN_WAIT = Duration.ofSeconds(5);

    private final ClientRuntime runtime;
    private final String name;
    private final Duration timeout;
    private final Queues queues;

    JobQueueSetup(ClientRuntime runtime, String name, Duration timeout) {
        this.runtime = runtime;
        this.name = Errors.checkTopic(name);
        this.timeout = timeout;
        this.queues = new Queues(runtime).within(timeout);
    }

    QueueDescription ensure(int partitions, QueueLimits limits, Consumer<String> warnings) {
        if (queues.find(name).isEmpty()) {
            try {
                return create(partitions, limits, warnings);
            } catch (GqException e) {
                if (e.code() != ErrorCode.QUEUE_EXISTS) {
                    throw e;
                }
            }
        }
        QueueDescription queue = queues.describe(name);
        check(queue, warnings);
        awaitOpen();
        return queue;
    }

    private QueueDescription create(int partitions, QueueLimits limits, Consumer<String> warnings) {
        // Which of a topic's jobs had finished was deleted with its queue, so starting at the beginning would rerun
        // them.
        boolean used = existingTopic().filter(this::hasRecords).isPresent();
        QueueDescription queue = queues.createWithTopic(
                NewQueue.builder(name)
                        .jobs(true)
                        .limits(limits)
                        .fromStart(!used)
                        .build(),
                partitions);
        if (used) {
            warnings.accept("Topic " + name
                    + " already holds records, which the new queue skips. To run all of them, including finished jobs, delete the queue and run: gq-admin create-queue "
                    + name + " --jobs --from-beginning");
        }
        return queue;
    }

    private boolean hasRecords(TopicView topic) {
        try (var reader = new io.gq.client.consumer.Consumer.Builder(runtime)
                .blockMax(timeout)
                .build()) {
            return !reader.endOffsets(topic.topicPartitions(), ReadLevel.LINEARIZABLE)
                    .equals(reader.beginningOffsets(topic.topicPartitions()));
        }
    }

    private void check(QueueDescription queue, Consumer<String> warnings) {
        JobTopics.checkName(name, queue.topic(), message -> new GqException(ErrorCode.QUEUE_EXISTS, message));
        Map<String, String> config = topic().config();
        if (!JobTopics.deduplicates(config)) {
            throw new GqException(
                    ErrorCode.TOPIC_EXISTS,
                    "Queue " + name + " is not a job queue: its topic has no deduplication.",
                    false,
                    false,
                    conversion(),
                    Duration.ZERO,
                    null);
        }
        if (!queue.jobs()) {
            warnings.accept("Queue " + name
                    + " is not a job queue: it may ignore priorities, tags and types, and remembers ids for "
                    + config.get("deduplication_window_ms") + " ms; " + conversion());
        }
    }

    private String conversion() {
        return "convert it with: gq-admin alter-queue " + name + " --jobs";
    }

    /** Another client may have just created the queue, and a partition skips what is written before it opens the queue. */
    private void awaitOpen() {
        try {
            var unused =
                    queues.within(Collections.min(List.of(timeout, OPEN_WAIT))).depth(name);
        } catch (GqException e) {
            // An unavailable partition must not prevent the use of the others.
            if (!e.retriable() && !e.outcomeUnknown()) {
                throw e;
            }
        }
    }

    Consumer<NewJob> validator(boolean replace) {
        Optional<QueueDescription> queue = queues.find(name);
        TopicView topic = existingTopic().orElseGet(this::plannedTopic);
        boolean priorities = queue.map(QueueDescription::priorities).orElse(true);
        boolean tags = priorities
                || queue.filter(found ->
                                found.jobs() || found.byKey() || found.limits().any())
                        .isPresent();
        return job -> {
            if ((job.priority() > 0 && !priorities) || (!job.tags().isEmpty() && !tags)) {
                throw new IllegalArgumentException("Queue " + name + " would ignore the "
                        + (job.priority() > 0 ? "priority" : "tags") + " of job '" + job.id() + "'; " + conversion());
            }
            checkSize(job, job.record(name, replace), topic);
        };
    }

    private static void checkSize(NewJob job, ProducerRecord record, TopicView topic) {
        long bound = RecordBatch.HEADER_BYTES
                + RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
        if (bound <= topic.messageBytesMax()) {
            return;
        }
        RecordBatchBuilder batch = new RecordBatchBuilder(topic.compression(), (int) bound);
        batch.append(0, record.key(), record.value(), record.headers());
        int bytes = batch.build().remaining();
        if (bytes > topic.messageBytesMax()) {
            throw new IllegalArgumentException("job '" + job.id() + "': " + bytes + " bytes (expected: <= "
                    + topic.messageBytesMax() + ", the topic's max_message_size)");
        }
    }

    /** Returns the settings that a new topic would get. */
    private TopicView plannedTopic() {
        try (Admin admin = new Admin(runtime).within(timeout)) {
            return new TopicView(
                    name,
                    ByteString.EMPTY,
                    List.of(),
                    admin.validateTopic(NewTopic.of(name, 1, 0)).config());
        } catch (GqException e) {
            if (e.code() != ErrorCode.TOPIC_EXISTS) {
                throw e;
            }
            return topic();
        }
    }

    /** Lists the topics first, because a metadata request waits for an unknown topic to appear. */
    private Optional<TopicView> existingTopic() {
        try (Admin admin = new Admin(runtime).within(timeout)) {
            return admin.findTopic(name).map(listed -> topic());
        }
    }

    private TopicView topic() {
        return Futures.join(runtime.metadata().topicNow(name, timeout), "metadata of " + name);
    }
}
