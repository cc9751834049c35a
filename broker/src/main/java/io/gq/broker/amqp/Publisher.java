package io.gq.broker.amqp;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.Message;
import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.model.Tables;
import io.gq.core.amqp.AmqpNames;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.service.ByteBudget;
import io.gq.proto.v1.AmqpExchange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Routes messages, and stores a copy in each of their queues. The copies are not atomic. Thread-safe. */
final class Publisher {

    private static final long BATCH_BYTES_MAX = 64 << 20;
    private static final String DELAY = "x-delay";

    private final AmqpContext context;
    private final QueueClient client;
    private final ByteBudget batches = new ByteBudget(BATCH_BYTES_MAX);
    private final Map<Long, QueueWriter> writers = new ConcurrentHashMap<>();

    Publisher(AmqpContext context, QueueClient client) {
        this.context = context;
        this.client = client;
    }

    /** @param exchange null for the default exchange, which routes to the queue that a key names */
    List<QueueRef> route(AmqpNames names, @Nullable AmqpExchange exchange, Message message) {
        Stream<Optional<QueueRef>> found = exchange == null
                ? message.routingKeys().stream()
                        .distinct()
                        .map(key -> QueueRef.Replies.parse(key).or(() -> context.queue(names.qualify(key))))
                : Routing.queues(context.topology(), exchange, message).stream().map(context::queue);
        // The queues of one topic all receive what it stores.
        Set<Object> stores = new HashSet<>();
        return found.flatMap(Optional::stream)
                .filter(queue -> stores.add(queue instanceof QueueRef.Replicated ? queue.topic() : queue.id()))
                .toList();
    }

    /** @throws AmqpException PRECONDITION_FAILED if it is too long */
    static long delayMs(@Nullable AmqpExchange exchange, Message message) {
        Object header =
                exchange != null && exchange.getDelayed() ? message.properties().header(DELAY) : null;
        String text = Tables.text(header);
        long delayMs = header instanceof Number number
                ? number.longValue()
                : text != null && text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
        if (delayMs > BrokerHeaders.TIME_MS_MAX) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    DELAY + ": " + delayMs + " ms (expected: <= " + BrokerHeaders.TIME_MS_MAX + ")");
        }
        return Math.max(0, delayMs);
    }

    /** Completes once all queues have responded, and fails if one did not store its copy. */
    CompletableFuture<Void> store(
            List<QueueRef> queues,
            Message message,
            long delayMs,
            BiConsumer<String, CompletableFuture<Void>> onBlocked) {
        long nowNs = context.nowNs();
        CompletableFuture<?>[] copies = new CompletableFuture<?>[queues.size()];
        CompletableFuture<Void> stored = completedFuture(null);
        for (int i = 0; i < copies.length; i++) {
            stored = new CompletableFuture<>();
            copies[i] = stored;
            QueueRef queue = queues.get(i);
            add(
                    queue,
                    new QueueWriter.Copy(
                            message.body(), MessageRecords.headers(message, queue, delayMs), nowNs, stored, onBlocked));
        }
        return copies.length > 1 ? CompletableFuture.allOf(copies) : stored;
    }

    private void add(QueueRef queue, QueueWriter.Copy copy) {
        boolean[] starts = {false};
        // Within the map's lock, so that an idle writer is not removed meanwhile.
        QueueWriter writer = writers.compute(queue.id(), (id, present) -> {
            QueueWriter used = present != null ? present : new QueueWriter(context, client, batches, queue);
            starts[0] = used.add(copy);
            return used;
        });
        if (starts[0]) {
            writer.start();
        }
    }

    void forgetIdleWriters() {
        long nowNs = context.nowNs();
        writers.keySet()
                .forEach(id -> writers.computeIfPresent(id, (same, writer) -> writer.isIdle(nowNs) ? null : writer));
    }
}
