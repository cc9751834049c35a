package io.gq.kafka.api;

import java.time.Duration;

/**
 * The broker settings that the handlers apply or report.
 *
 * @param autoCreateTopics whether a Metadata request may create the topics that it names
 * @param produceTimeoutMax caps the timeout of a Produce request
 * @param produceConnectionBytesMax of one connection's unacknowledged Produce requests
 * @param fetchWaitMax caps a long poll
 * @param fetchBytesMax caps the records of one response
 * @param fetchPartitionBytesMax caps the records of one partition in one response
 * @param fetchSessionBytesMax caps the memory of all fetch sessions
 * @param retentionDefault zero if unlimited
 */
public record KafkaConfig(
        boolean autoCreateTopics,
        Duration produceTimeoutMax,
        long produceConnectionBytesMax,
        Duration fetchWaitMax,
        int fetchBytesMax,
        int fetchPartitionBytesMax,
        long fetchSessionBytesMax,
        int partitionsDefault,
        int replicasDefault,
        Duration retentionDefault) {}
