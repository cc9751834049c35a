package io.gq.cli.queue;

import io.gq.cli.support.Pace;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.CommittedOffset;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.queue.DeadLetter;
import io.gq.client.queue.DeadLetterFilter;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.RecordHeader;
import io.gq.core.service.ReadLevel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lists and redrives dead letters below feature level 3, by reading the dead-letter topic and producing to the source
 * topic. Progress is kept in a consumer group's offsets, so concurrent or interrupted redrives can create duplicates.
 */
final class Level2DeadLetters implements Letters {

    private static final int COMMIT_EVERY = 100;

    private static final String PREFIX = "gq-dead-";
    private static final Set<String> OF_TIME =
            Set.of(BrokerHeaders.TIME_TO_LIVE, BrokerHeaders.DELIVER_AT, BrokerHeaders.DELIVER_AFTER);
    private static final Duration POLL = Duration.ofSeconds(5);

    private final GqClient client;
    private final Duration limit;
    private final String queue;
    private final String topic;
    private final Map<TopicPartition, SentBack> sent;

    private final BiConsumer<DeadLetter.Id, GqException> failures;

    Level2DeadLetters(GqClient client, Duration limit, String queue, BiConsumer<DeadLetter.Id, GqException> failures) {
        this.failures = failures;
        this.client = client;
        this.limit = limit;
        this.queue = queue;
        this.topic = client.queues().within(limit).describe(queue).deadLetterTopic();
        this.sent = sentBack();
    }

    @Override
    public void forEach(DeadLetterFilter filter, boolean payloads, Consumer<DeadLetter> visitor) {
        AtomicLong visited = new AtomicLong();
        scan(record -> {
            DeadLetter letter = letter(record);
            if (matches(filter, letter)) {
                visitor.accept(letter);
                visited.incrementAndGet();
            }
            return visited.get() < filter.max();
        });
    }

    @Override
    public long count(DeadLetterFilter filter) {
        AtomicLong count = new AtomicLong();
        forEach(filter, false, letter -> count.incrementAndGet());
        return count.get();
    }

    @Override
    public long discard(DeadLetterFilter filter) {
        throw new GqException(ErrorCode.UNSUPPORTED_VERSION, "Discarding dead letters requires feature level 3.");
    }

    @Override
    public long redrive(DeadLetterFilter filter, long perSecond) {
        Pace pace = new Pace(perSecond);
        AtomicLong count = new AtomicLong();
        try (Producer producer = client.producer().build()) {
            scan(record -> {
                DeadLetter letter = letter(record);
                SentBack progress = sent(record.topicPartition());
                boolean selected = matches(filter, letter);
                if (selected && !progress.hasRoom()) {
                    throw new UsageException(
                            "Stopped after " + count
                                    + " dead letters: the selection has too many gaps to record. Redrive some of the other letters first, or finalize the upgrade.");
                }
                boolean redriven = selected && send(producer, pace, letter);
                progress.visited(record.offset(), redriven);
                if (redriven && count.incrementAndGet() % COMMIT_EVERY == 0) {
                    commit();
                }
                return count.get() < filter.max();
            });
        } finally {
            if (count.get() > 0) {
                commit();
            }
        }
        return count.get();
    }

    private boolean send(Producer producer, Pace pace, DeadLetter letter) {
        pace.await();
        ProducerRecord record = new ProducerRecord(
                letter.source().topic(),
                OptionalInt.empty(),
                OptionalLong.of(letter.timestampMs()),
                letter.key(),
                letter.value(),
                letter.headers(),
                Optional.empty());
        try {
            // The header exempts the record from deduplication against its original.
            var unused = producer.sendAndWait(record.header(BrokerHeaders.REDRIVEN, topic + " " + letter.id()));
            return true;
        } catch (GqException e) {
            if (e.code() != ErrorCode.MESSAGE_TOO_LARGE) {
                throw e;
            }
            failures.accept(letter.id(), e);
            return false;
        }
    }

    private static boolean matches(DeadLetterFilter filter, DeadLetter letter) {
        return (filter.id() == null || letter.id().equals(filter.id()))
                && (filter.jobId() == null || letter.jobId().equals(filter.jobId()))
                && (filter.key() == null || letter.keyText().equals(filter.key()))
                && (filter.cause() == null
                        || letter.cause()
                                .toLowerCase(Locale.ROOT)
                                .contains(filter.cause().toLowerCase(Locale.ROOT)));
    }

    /** Visits the letters that have not been redriven, until the visitor returns false. */
    private void scan(Predicate<ConsumedRecord> visitor) {
        try (var consumer = client.consumer().blockMax(limit).build()) {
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

    private SentBack sent(TopicPartition tp) {
        return sent.computeIfAbsent(tp, t -> new SentBack());
    }

    private void commit() {
        Map<TopicPartition, CommittedOffset> committed = new HashMap<>();
        sent.forEach((tp, known) -> committed.put(tp, known.committed()));
        client.groups().within(limit).setCommitted(group(), committed);
    }

    private static DeadLetter letter(ConsumedRecord record) {
        return new DeadLetter(
                new DeadLetter.Id(record.partition(), record.offset()),
                record.timestampMs(),
                new TopicPartition(text(record, "topic"), Integer.parseInt(text(record, "partition"))),
                Long.parseLong(text(record, "offset")),
                Integer.parseInt(text(record, "attempts")),
                text(record, "cause"),
                text(record, "history"),
                record.header(BrokerHeaders.ID).orElse(""),
                record.key(),
                record.value(),
                own(record),
                false);
    }

    private static String text(ConsumedRecord record, String what) {
        return record.header(PREFIX + what).orElse("");
    }

    /** Returns the record's original headers, without the delay and TTL, which have already elapsed. */
    private static List<RecordHeader> own(ConsumedRecord record) {
        return record.headers().stream()
                .filter(header -> !header.key().startsWith(PREFIX)
                        && !header.key().equals(BrokerHeaders.REDRIVEN)
                        && !OF_TIME.contains(header.key()))
                .toList();
    }
}
