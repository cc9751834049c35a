package io.gq.client.producer;

import io.gq.core.TopicPartition;

/**
 * The partition and offset of an acknowledged record.
 *
 * @param timestampMs the record's timestamp, or the broker's append time if the topic has {@code timestamp_type=append}
 */
public record RecordMetadata(TopicPartition topicPartition, long offset, long timestampMs) {}
