package io.gq.cli.queue;

import io.gq.cli.support.Pace;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.record.BrokerHeaders;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Sends dead letters back to their topic, and remembers which. */
public final class Redrive {

    private static final int KEPT_EVERY = 100;

    private final GqClient client;
    private final DeadLetters letters;
    private final Pace pace;
    private final long max;
    private long sent;

    /** @param rate a second; 0: no limit */
    public Redrive(GqClient client, DeadLetters letters, long rate, long max) {
        this.client = client;
        this.letters = letters;
        this.pace = new Pace(rate);
        this.max = max;
    }

    /** Answers how many were sent. */
    public long send(Predicate<ConsumedRecord> wanted) {
        try (Producer producer = client.producer().build()) {
            letters.forEach(record -> {
                boolean meant = wanted.test(record);
                SentBack known = letters.sent(record.topicPartition());
                if (meant) {
                    if (!known.hasRoom()) {
                        throw new UsageException("stopped after " + sent + " dead letters: too many others lie between"
                                + " them to be remembered (expected: send some of these back first)");
                    }
                    pace.await();
                    producer.send(back(record)).join();
                    sent++;
                }
                known.visited(record.offset(), meant);
                if (meant && sent % KEPT_EVERY == 0) {
                    letters.keep();
                }
                return sent < max;
            });
        } finally {
            if (sent > 0) {
                letters.keep();
            }
        }
        return sent;
    }

    /** Named after its letter: a topic that leaves out what repeats other records takes it all the same. */
    private static ProducerRecord back(ConsumedRecord record) {
        ProducerRecord back = new ProducerRecord(
                DeadLetters.text(record, "topic"),
                OptionalInt.empty(),
                OptionalLong.of(record.timestampMs()),
                record.key(),
                record.value(),
                DeadLetters.own(record),
                Optional.empty());
        return back.header(BrokerHeaders.REDRIVEN, record.topicPartition().topic() + " " + DeadLetters.id(record));
    }
}
