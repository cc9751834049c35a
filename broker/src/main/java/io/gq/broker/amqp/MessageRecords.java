package io.gq.broker.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.Message;
import io.gq.amqp.model.MessageProperties;
import io.gq.amqp.model.Tables;
import io.gq.core.amqp.QueueRules;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import io.gq.proto.v1.AmqpMessage;
import io.gq.proto.v1.AmqpMessageOrBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Stores messages as records. The body is the value, so that clients of other protocols read and write the same data. */
final class MessageRecords {

    private static final String EXCHANGE = "amqp-exchange";
    private static final String ROUTING_KEY = "amqp-routing-key";
    private static final String HIDDEN_KEY = "amqp-bcc";
    private static final String PROPERTIES = "amqp-properties";

    /** A time to live of 0 admits only a consumer that is waiting. Reaching it takes a commit, during which the message must not expire. */
    private static final long REPLICATED_ZERO_TTL_MS = 100;

    private MessageRecords() {}

    /** Returns the headers of the message's record in one queue. */
    static List<RecordHeader> headers(Message message, QueueRef queue, long delayMs) {
        List<RecordHeader> headers = new ArrayList<>();
        headers.add(text(EXCHANGE, message.exchange()));
        headers.add(text(ROUTING_KEY, message.routingKey()));
        message.hiddenKeys().forEach(key -> headers.add(text(HIDDEN_KEY, key)));
        headers.add(new RecordHeader(PROPERTIES, message.properties().bytes()));
        QueueRules rules = queue.rules();
        long ttlMs = Math.min(
                message.expirationMs().orElse(Long.MAX_VALUE),
                rules.messageTtlMs().orElse(Long.MAX_VALUE));
        if (ttlMs <= BrokerHeaders.TIME_MS_MAX) {
            long zeroMs = queue instanceof QueueRef.Replicated ? REPLICATED_ZERO_TTL_MS : 1;
            headers.add(text(BrokerHeaders.TIME_TO_LIVE, Long.toString(ttlMs == 0 ? zeroMs : ttlMs)));
        }
        int priority = Math.min(message.properties().priority(), rules.priorityMax());
        if (priority > 0) {
            headers.add(text(BrokerHeaders.PRIORITY, Integer.toString(priority)));
        }
        if (delayMs > 0) {
            headers.add(text(BrokerHeaders.DELIVER_AFTER, Long.toString(delayMs)));
        }
        return headers;
    }

    private static RecordHeader text(String key, String value) {
        return new RecordHeader(key, ByteBuffer.wrap(value.getBytes(UTF_8)));
    }

    /**
     * Returns the message of any record, which shares the record's value.
     *
     * @param queue the routing key for a record of another protocol
     */
    static AmqpMessage.Builder read(Record record, String queue) {
        AmqpMessage.Builder message =
                AmqpMessage.newBuilder().setOffset(record.offset()).setRoutingKey(queue);
        if (record.value() != null) {
            message.setBody(UnsafeByteOperations.unsafeWrap(record.value().slice()));
        }
        for (RecordHeader header : record.headers()) {
            switch (header.key()) {
                case EXCHANGE -> shortText(header).ifPresent(message::setExchange);
                case ROUTING_KEY -> shortText(header).ifPresent(message::setRoutingKey);
                case HIDDEN_KEY -> shortText(header).ifPresent(message::addHiddenKeys);
                case PROPERTIES -> message.setProperties(validProperties(header.value()));
                default -> {}
            }
        }
        return message.getProperties().isEmpty()
                ? message.setProperties(
                        ByteString.copyFrom(ownProperties(record).bytes()))
                : message;
    }

    private static Optional<String> shortText(RecordHeader header) {
        return Optional.of(BrokerHeaders.text(header.value())).filter(Message::isShort);
    }

    /** Any producer can write this header, and invalid bytes would end the connection of every consumer in turn. */
    private static ByteString validProperties(@Nullable ByteBuffer value) {
        ByteString bytes = value == null ? ByteString.EMPTY : ByteString.copyFrom(value.duplicate());
        try {
            var unused = MessageProperties.parse(bytes.toByteArray());
            return bytes;
        } catch (AmqpException e) {
            return ByteString.EMPTY;
        }
    }

    private static MessageProperties ownProperties(Record record) {
        Map<String, Object> headers = new HashMap<>();
        for (RecordHeader header : record.headers()) {
            if (header.value() != null && Message.isShort(header.key())) {
                headers.put(
                        header.key(),
                        Tables.string(
                                ByteString.copyFrom(header.value().duplicate()).toByteArray()));
            }
        }
        return headers.isEmpty()
                ? MessageProperties.PERSISTENT
                : MessageProperties.PERSISTENT.withHeaders(headers, Set.of());
    }

    static Message message(AmqpMessageOrBuilder stored) {
        return new Message(
                stored.getExchange(),
                stored.getRoutingKey(),
                List.copyOf(stored.getHiddenKeysList()),
                MessageProperties.parse(stored.getProperties().toByteArray()),
                stored.getBody().asReadOnlyByteBuffer());
    }
}
