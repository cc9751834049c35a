package io.gq.cli.queue;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.CommittedOffset;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.RecordHeader;
import io.gq.core.service.ReadLevel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The dead letters of a queue that were not sent back, in their topic. Which ones were is kept as a consumer group's offsets. */
public final class DeadLetters {

    private static final String PREFIX = "gq-dead-";
    private static final Set<String> OF_TIME =
            Set.of(BrokerHeaders.TIME_TO_LIVE, BrokerHeaders.DELIVER_AT, BrokerHeaders.DELIVER_AFTER);
    private static final Duration POLL = Duration.ofSeconds(5);

    private final GqClient client;
    private final Duration limit;
    private final String queue;
    private final String topic;
    private final Map<TopicPartition, SentBack> sent;

    public DeadLetters(GqClient client, Duration limit, String queue) {
        this.client = client;
        this.limit = limit;
        this.queue = queue;
        this.topic = client.queues().within(limit).describe(queue).deadLetterTopic();
        this.sent = sentBack();
    }

    /** Hands them over in the order of each partition, until the visitor has enough. */
    void forEach(Predicate<ConsumedRecord> visitor) {
        try (Consumer consumer = client.consumer().blockMax(limit).build()) {
            List<TopicPartition> partitions = consumer.partitionsOf(topic);
            Map<TopicPartition, Long> ends = new HashMap<>(consumer.endOffsets(partitions, ReadLevel.LINEARIZABLE));
            consumer.beginningOffsets(partitions).forEach((tp, start) -> {
                if (ends.getOrDefault(tp, 0L) <= Math.max(start, sent(tp).before())) {
                    ends.remove(tp);
                }
            });
            consumer.assign(ends.keySet());
            ends.keySet().stream()
                    .filter(tp -> sent(tp).before() > 0)
                    .forEach(tp -> consumer.seek(tp, sent(tp).before()));
            while (!ends.isEmpty()) {
                for (ConsumedRecord record : consumer.poll(POLL)) {
                    long end = ends.getOrDefault(record.topicPartition(), 0L);
                    boolean meant = record.offset() < end
                            && text(record, "queue").equals(queue)
                            && !sent(record.topicPartition()).contains(record.offset());
                    if (meant && !visitor.test(record)) {
                        return;
                    }
                }
                ends.entrySet().removeIf(end -> consumer.position(end.getKey()) >= end.getValue());
            }
        }
    }

    private String group() {
        return CoordinatorTopic.REDRIVE_PREFIX + queue;
    }

    private Map<TopicPartition, SentBack> sentBack() {
        Map<TopicPartition, SentBack> known = new HashMap<>();
        try {
            client.groups()
                    .within(limit)
                    .committed(group())
                    .forEach((tp, committed) -> known.put(tp, SentBack.of(committed)));
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNKNOWN_GROUP) {
                throw e;
            }
        }
        return known;
    }

    /** What was sent back of a partition. {@link #keep} writes down what changes in it. */
    public SentBack sent(TopicPartition tp) {
        return sent.computeIfAbsent(tp, t -> new SentBack());
    }

    void keep() {
        Map<TopicPartition, CommittedOffset> committed = new HashMap<>();
        sent.forEach((tp, known) -> committed.put(tp, known.committed()));
        client.groups().within(limit).setCommitted(group(), committed);
    }

    /** By which people name it. */
    static String id(ConsumedRecord record) {
        return record.partition() + "-" + record.offset();
    }

    /** What its headers say of a dead letter; empty if they do not. */
    static String text(ConsumedRecord record, String what) {
        return record.header(PREFIX + what).orElse("");
    }

    /** Those that the record had before, without what it asked of time: that is over, and it is wanted now. */
    static List<RecordHeader> own(ConsumedRecord record) {
        return record.headers().stream()
                .filter(header -> !header.key().startsWith(PREFIX)
                        && !header.key().equals(BrokerHeaders.REDRIVEN)
                        && !OF_TIME.contains(header.key()))
                .toList();
    }
}
