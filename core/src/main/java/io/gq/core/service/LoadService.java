package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.TopicId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Fills new topics with records at their original offsets, and opens them. Calls about a partition are served by its leader. Thread-safe;
 * every call is safe to retry and needs feature level 3. A call throws a {@link BrokerException} or completes exceptionally with one.
 *
 * @deprecated brokers do not use this interface; load topics with the SDK's {@code GqClient.loads()}
 */
@Deprecated
public interface LoadService {

    /**
     * Creates a topic in state {@code loading}, or returns the existing topic if it has the same source.
     *
     * @param source identifies the data, and is stored with the topic
     * @return exceptionally TOPIC_EXISTS
     */
    CompletableFuture<TopicDescription> create(Principal principal, TopicService.NewTopic topic, String source);

    /** Includes everything that was acknowledged before the call. */
    CompletableFuture<Progress> progress(Principal principal, TopicSpec topic, int partition);

    /**
     * Appends records and completes when they are committed. Calls of one thread are appended in call order. After a failure, any prefix
     * of the records may be in the log.
     *
     * @return exceptionally LOAD_MISMATCH, TOPIC_NOT_LOADING, DISK_FULL or THROTTLED
     */
    CompletableFuture<Void> append(Principal principal, TopicSpec topic, int partition, Records records);

    /** Deletes the records below an offset, which is at most the end of the log. */
    CompletableFuture<Progress> advanceStart(Principal principal, TopicSpec topic, int partition, long startOffset);

    /** Stores table rows, after all records. Rows that are already stored are ignored. */
    CompletableFuture<Progress> putRows(Principal principal, TopicSpec topic, int partition, Rows rows);

    CompletableFuture<Void> putGroupSettings(Principal principal, String group, Map<String, String> settings);

    /**
     * Ends the state {@code loading} and creates the queues. Does nothing if the topic is open.
     *
     * @return exceptionally QUEUE_EXISTS, in which case the topic is still loading
     */
    CompletableFuture<TopicDescription> open(Principal principal, TopicSpec topic, List<Queue> queues);

    /**
     * Deletes a loading topic.
     *
     * @return exceptionally TOPIC_NOT_LOADING if the topic was opened first
     */
    CompletableFuture<Void> discard(Principal principal, TopicSpec topic);

    /**
     * @param rows how many table rows were received
     * @param complete whether the partition accepts no further records or rows
     */
    record Progress(long startOffset, long endOffset, long rows, boolean complete) {}

    /**
     * The offsets from {@code expectedEnd} to {@code endOffset}. Those that no batch covers become empty batches.
     *
     * @param batches end to end and writable; owned by the service from the call on
     */
    record Records(long expectedEnd, ByteBuffer batches, long endOffset) {}

    /**
     * @param endOffset the end of the log that the rows describe
     * @param firstRow how many rows precede these
     * @param rows for each row: key length i32, key, value length i32, value
     * @param last whether these complete the partition
     * @param topicIds the new ids of the topics to which rows may refer, by their old ids
     */
    record Rows(long endOffset, long firstRow, ByteBuffer rows, boolean last, Map<TopicId, TopicId> topicIds) {}

    /**
     * @param definition as the source cluster stored it
     * @param name empty to keep that of the definition, like {@code deadLetterTopic}
     */
    record Queue(ByteBuffer definition, String name, String deadLetterTopic) {}
}
