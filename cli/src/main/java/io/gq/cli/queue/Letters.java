package io.gq.cli.queue;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.queue.DeadLetter;
import io.gq.client.queue.DeadLetterFilter;
import io.gq.client.queue.DeadLetters;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The operations of {@link DeadLetters}, also for clusters whose brokers cannot perform them yet. */
public interface Letters {

    void forEach(DeadLetterFilter filter, boolean payloads, Consumer<DeadLetter> visitor);

    long count(DeadLetterFilter filter);

    long redrive(DeadLetterFilter filter, long perSecond);

    long discard(DeadLetterFilter filter);

    static Letters of(GqClient client, Duration limit, String queue, BiConsumer<DeadLetter.Id, GqException> failures) {
        try {
            return new InBroker(client.queues().within(limit).deadLetters(queue).onFailure(failures));
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            return new Level2DeadLetters(client, limit, queue, failures);
        }
    }

    /** Leaves everything to the brokers. */
    record InBroker(DeadLetters letters) implements Letters {
        @Override
        public void forEach(DeadLetterFilter filter, boolean payloads, Consumer<DeadLetter> visitor) {
            letters.forEach(filter, payloads, visitor);
        }

        @Override
        public long count(DeadLetterFilter filter) {
            return letters.count(filter);
        }

        @Override
        public long redrive(DeadLetterFilter filter, long perSecond) {
            return letters.redrive(filter, perSecond);
        }

        @Override
        public long discard(DeadLetterFilter filter) {
            return letters.discard(filter);
        }
    }
}
