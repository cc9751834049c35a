package io.gq.client.half;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.HalfMessageCalls;
import io.gq.proto.v1.ListHalfMessagesRequest;
import io.gq.proto.v1.ListHalfMessagesResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Creates producers of half messages, and lists and resolves undecided ones. Thread-safe. Calls block, retry through
 * leader changes for 20 seconds by default, and are safe to repeat. They fail with UNSUPPORTED_VERSION below feature
 * level 3.
 */
public final class HalfMessages {

    private final HalfMessageCalls calls;

    /** Use {@link io.gq.client.GqClient#halfMessages()} instead. */
    public HalfMessages(ClientRuntime runtime) {
        this(new HalfMessageCalls(runtime, Duration.ofSeconds(20)));
    }

    private HalfMessages(HalfMessageCalls calls) {
        this.calls = calls;
    }

    /** Returns a copy with another timeout for each request, which also applies to the producers that it creates. */
    public HalfMessages within(Duration limit) {
        return new HalfMessages(new HalfMessageCalls(calls.runtime(), limit));
    }

    /**
     * Returns a builder for a producer of one topic.
     *
     * @param group shared by all instances of the application, which must be able to answer each other's checks
     */
    public HalfMessageProducer.Builder producer(String topic, String group, TransactionChecker checker) {
        return new HalfMessageProducer.Builder(calls, topic, group, checker);
    }

    /**
     * Passes the undecided messages of a topic to the action, partition by partition and oldest first. Reads one page
     * at a time, so the action may resolve them.
     *
     * @param group empty for all producer groups
     * @param deadOnly whether to leave out the messages that are still checked
     */
    public void forEach(String topic, String group, boolean deadOnly, Consumer<HalfMessage> action) {
        forEach(
                ListHalfMessagesRequest.newBuilder()
                        .setTopic(topic)
                        .setGroup(group)
                        .setDeadOnly(deadOnly),
                action);
    }

    /** Returns the message with this id, unless it is decided or was never prepared. */
    public Optional<HalfMessage> find(String topic, String group, String id) {
        List<HalfMessage> found = new ArrayList<>();
        if (!id.isEmpty()) {
            forEach(
                    ListHalfMessagesRequest.newBuilder()
                            .setTopic(topic)
                            .setGroup(group)
                            .setId(id),
                    found::add);
        }
        return found.stream().findFirst();
    }

    private void forEach(ListHalfMessagesRequest.Builder request, Consumer<HalfMessage> action) {
        int partitions = calls.partitions(request.getTopic());
        for (int partition = 0; partition < partitions; partition++) {
            request.setPartition(partition).setFromOffset(0);
            ListHalfMessagesResponse page;
            do {
                page = calls.list(request.build());
                page.getMessagesList().forEach(message -> action.accept(HalfMessage.of(message)));
                request.setFromOffset(page.getNextOffset());
            } while (page.hasNextOffset());
        }
    }

    /**
     * Makes the records visible, and returns the offset of the first.
     *
     * @throws GqException HALF_MESSAGE_DECIDED if it was rolled back
     */
    public long commit(HalfMessage message) {
        return calls.commit(message.ref());
    }

    /**
     * Discards the records.
     *
     * @throws GqException HALF_MESSAGE_DECIDED if it was committed
     */
    public void rollback(HalfMessage message) {
        calls.rollback(message.ref());
    }

    /**
     * Restarts the checks of a message, typically a dead letter.
     *
     * @throws GqException HALF_MESSAGE_DECIDED if it was committed or rolled back
     */
    public void recheck(HalfMessage message) {
        calls.recheck(message.ref());
    }
}
