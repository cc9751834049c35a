package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Stores and decides half messages in the partitions that this broker leads. Calls throw or fail with a
 * {@link BrokerException}, and all are safe to retry. Thread-safe.
 */
public interface HalfMessageService {

    /** The partition and id of a half message. */
    record Target(TopicSpec topic, int partition, HalfMessageId id) {}

    /**
     * A message that is neither committed nor rolled back.
     *
     * @param offset where the payload is stored; the records get new offsets when they are committed
     * @param checks how many checks were answered with "unknown"
     * @param nextCheckMs empty for a dead letter
     */
    record Undecided(
            HalfMessageId id,
            int partition,
            long offset,
            long preparedMs,
            int checks,
            OptionalLong nextCheckMs,
            ByteBuffer batch) {}

    /** Selects undecided messages. An empty group or id matches any; an id needs a group. */
    record Filter(String group, String id, boolean deadOnly) {}

    /** Part of a list, which may be empty. The list continues at {@code nextOffset} if that is present. */
    record Page(List<Undecided> messages, OptionalLong nextOffset) {}

    /**
     * Stores a batch that consumers cannot see, and returns the offset of the stored copy. Fails with HALF_MESSAGE_DECIDED
     * if the id is already committed or rolled back.
     */
    CompletableFuture<Long> prepare(Principal principal, Target target, CheckPolicy policy, ByteBuffer batch);

    /**
     * Appends the message's records, and returns the offset of the first. Fails with HALF_MESSAGE_DECIDED after a rollback,
     * and with UNKNOWN_HALF_MESSAGE if there is no such message.
     */
    CompletableFuture<Long> commit(Principal principal, Target target);

    /** Discards the message, or rejects its prepare if that arrives later. Fails with HALF_MESSAGE_DECIDED after a commit. */
    CompletableFuture<Void> rollback(Principal principal, Target target);

    /**
     * Answers a check with "unknown". Does nothing if that check was answered before or the message is decided.
     *
     * @param checks the value of {@link Undecided#checks} in the check
     */
    CompletableFuture<Void> postpone(Principal principal, Target target, int checks);

    /** Restarts the checks of an undecided message. Fails with HALF_MESSAGE_DECIDED or UNKNOWN_HALF_MESSAGE otherwise. */
    CompletableFuture<Void> recheck(Principal principal, Target target);

    /** Waits for messages of the group whose check is due. Each goes to one caller per check interval. */
    CompletableFuture<List<Undecided>> pollChecks(Principal principal, TopicSpec topic, String group, Duration waitMax);

    /** Lists the undecided messages of a partition, oldest first. */
    CompletableFuture<Page> list(Principal principal, TopicSpec topic, int partition, Filter filter, long fromOffset);
}
