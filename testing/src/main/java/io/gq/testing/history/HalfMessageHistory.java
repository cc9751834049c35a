package io.gq.testing.history;

import io.gq.core.TopicPartition;
import java.util.List;

/**
 * The outcomes of the local transactions of half messages, and what consumers received. Every value is prepared once.
 *
 * @param messages every message that a producer tried to prepare
 * @param reads of consumers that ran meanwhile
 * @param finalRead of the entire topic, after the checks have had time to decide every message
 * @param undecided the messages that the brokers still held at the final read
 */
public record HalfMessageHistory(
        List<Message> messages, List<Seen> reads, List<Seen> finalRead, List<Undecided> undecided) {

    /**
     * @param committed whether the local transaction committed; false also if the prepare failed and it never ran
     * @param decidedNs just before the local transaction committed; unused otherwise
     */
    public record Message(TopicPartition partition, List<String> values, boolean committed, long decidedNs) {
        public Message {
            values = List.copyOf(values);
        }
    }

    /** @param atNs just after the consumer received the record */
    public record Seen(TopicPartition partition, long offset, String value, long atNs) {}

    public record Undecided(TopicPartition partition, String id) {}

    public HalfMessageHistory {
        messages = List.copyOf(messages);
        reads = List.copyOf(reads);
        finalRead = List.copyOf(finalRead);
        undecided = List.copyOf(undecided);
    }
}
