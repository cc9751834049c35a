package io.gq.broker.loads;

import io.gq.core.BrokerException;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import io.gq.partition.leader.load.LoadProposer.Progress;
import io.gq.partition.leader.load.LoadProposer.Records;
import io.gq.partition.state.load.RowTranslation.SourceRows;
import io.gq.proto.v1.OpenTopicRequest.Queue;
import io.gq.proto.v1.ValidateLoadRequest;
import io.gq.proto.v1.ValidateLoadResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Fills new topics with records at their original offsets, and opens them. Calls about a partition are served by its leader. Thread-safe;
 * every call is safe to retry and needs feature level 3. A call throws a {@link BrokerException} or completes exceptionally with one.
 */
interface LoadService {

    /**
     * Creates a topic in state {@code loading}, or returns the existing topic if it has the same source.
     *
     * @param source identifies the data, and is stored with the topic
     * @return exceptionally TOPIC_EXISTS
     */
    CompletableFuture<TopicDescription> create(Principal principal, TopicService.NewTopic topic, String source);

    /** Returns the result for each topic, given that those before it were created or changed. Changes nothing. */
    ValidateLoadResponse validate(Principal principal, ValidateLoadRequest request);

    /**
     * Changes the settings and annotations of a loading topic in one step. It needs feature level 4.
     *
     * @param annotations stored but not interpreted; an empty value removes a key
     * @return exceptionally TOPIC_NOT_LOADING or INVALID_CONFIG
     */
    CompletableFuture<TopicDescription> update(
            Principal principal,
            TopicSpec topic,
            Map<String, String> set,
            List<String> unset,
            Map<String, String> annotations);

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
    CompletableFuture<Progress> putRows(Principal principal, TopicSpec topic, int partition, SourceRows rows);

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
}
