package io.gq.broker.letters;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.QueueId;
import io.gq.core.queue.Letter;
import java.util.UUID;

/** The queue and partition in which records die. */
public record LetterSource(QueueId queueId, String queue, String topic, int partition) {

    /** Identifies the letter of a record; the same on every leader and in every version. */
    UUID identity(long offset) {
        return UUID.nameUUIDFromBytes((queueId + "/" + partition + "/" + offset).getBytes(UTF_8));
    }

    /** The producer id that identifies a letter at feature level 2. */
    static long producerId(UUID identity) {
        return identity.getMostSignificantBits() & Long.MAX_VALUE;
    }

    boolean owns(Letter letter) {
        return letter.queue().equals(queue) && letter.topic().equals(topic) && letter.partition() == partition;
    }
}
