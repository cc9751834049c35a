package io.gq.client.consumer;

import io.gq.client.internal.ClientRuntime;
import io.gq.core.TopicPartition;
import io.gq.core.service.FetchService.At;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds where a group goes on in partitions that a consumer was given. A place that depends on the moment, such as the end, is committed before
 * anything is read: the next consumer begins there too, and nothing is passed over if this one ends early. Safe for use by many threads.
 */
final class StartingOffsets {

    private static final Logger LOG = LoggerFactory.getLogger(StartingOffsets.class);

    /** @param committed whether the group knows of it */
    record Start(long offset, boolean committed) {}

    private final ClientRuntime runtime;
    private final ConsumerConfig config;
    private final GroupConfig groupConfig;
    private final GroupMembership membership;
    private final StartPoint start;

    StartingOffsets(
            ClientRuntime runtime,
            ConsumerConfig config,
            GroupConfig groupConfig,
            GroupMembership membership,
            StartPoint start) {
        this.runtime = runtime;
        this.config = config;
        this.groupConfig = groupConfig;
        this.membership = membership;
        this.start = start;
    }

    /**
     * @param added with how many partitions the topic had when the group got it
     * @return by partition; those to be read from their first record, or from nowhere, are missing
     */
    CompletableFuture<Map<TopicPartition, Start>> find(Map<TopicPartition, Integer> added) {
        Map<TopicPartition, Integer> asked = Map.copyOf(added);
        return membership.committed(config.blockMax()).thenCompose(committed -> {
            Map<TopicPartition, Start> offsets = new HashMap<>();
            committed.forEach((tp, offset) -> offsets.put(tp, new Start(offset.offset(), true)));
            Map<TopicPartition, At> open = new HashMap<>();
            if (start.moves()) {
                asked.forEach((tp, first) -> {
                    if (!offsets.containsKey(tp) && tp.partition() < first) {
                        open.put(tp, start.at());
                    }
                });
            }
            return open.isEmpty() ? CompletableFuture.completedFuture(offsets) : choose(offsets, open);
        });
    }

    private CompletableFuture<Map<TopicPartition, Start>> choose(
            Map<TopicPartition, Start> offsets, Map<TopicPartition, At> open) {
        Map<TopicPartition, CompletableFuture<FoundOffset>> lookups =
                OffsetLookup.start(runtime, open, config.level(), groupConfig.isolation(), config.blockMax());
        return CompletableFuture.allOf(lookups.values().toArray(CompletableFuture[]::new))
                .thenCompose(done -> {
                    Map<TopicPartition, CommittedOffset> chosen = new HashMap<>();
                    lookups.forEach((tp, found) ->
                            chosen.put(tp, new CommittedOffset(found.join().offset())));
                    chosen.forEach((tp, offset) -> offsets.put(tp, new Start(offset.offset(), false)));
                    return groupConfig.commitInterval().isZero()
                            ? CompletableFuture.completedFuture(offsets)
                            : membership.commit(chosen, config.blockMax()).handle((written, failure) -> {
                                if (failure == null) {
                                    chosen.forEach((tp, offset) -> offsets.put(tp, new Start(offset.offset(), true)));
                                } else { // others' by now, or the next commit has it
                                    LOG.info("start not committed group={} cause={}", membership, failure.toString());
                                }
                                return offsets;
                            });
                });
    }
}
