package io.gq.core.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which object a reusable name stands for. A request carries the identities that its sender has seen, and the service that resolves the
 * name rejects the request if it finds another; see {@link Principal#requireExpected}.
 */
public record Identity(Kind kind, String name, String id) {

    /** The gRPC header that carries an {@linkplain #encode encoded} identity. */
    public static final String HEADER = "gq-expected";

    public enum Kind {
        TOPIC,
        QUEUE,
        ROUTE,
        GROUP,
        SCHEDULE,
        TRANSACTION,
        PARTITION_TRANSACTION;

        public Identity of(String name, Object id) {
            return new Identity(this, name, id.toString());
        }
    }

    /** Under Kafka's original protocol, successive transactions share an epoch and differ only in their start. */
    public static Identity ofTransaction(String transactionalId, long producerId, int epoch, long startTimeMs) {
        return Kind.TRANSACTION.of(transactionalId, producerId + "-" + epoch + "-" + startTimeMs);
    }

    /** A group has no id, so it is known by the offsets that its deletion would destroy. */
    public static Identity ofGroup(String group, Stream<GroupPosition> offsets) {
        String all = offsets.map(at -> at.topic() + "/" + at.partition() + "/" + at.offset())
                .sorted()
                .collect(Collectors.joining(" "));
        return Kind.GROUP.of(group, UUID.nameUUIDFromBytes(all.getBytes(UTF_8)));
    }

    public record GroupPosition(UUID topic, int partition, long offset) {}

    public static String scheduleName(String topic, String schedule) {
        return topic + "/" + schedule;
    }

    public static String transactionName(TopicPartition partition, long producerId) {
        return partition + "/" + producerId;
    }

    /** Returns ASCII text such as {@code topic:orders:ID}. */
    public String encode() {
        return kind.name().toLowerCase(Locale.ROOT) + ":" + URLEncoder.encode(name, UTF_8) + ":" + id;
    }

    /** @throws BrokerException INVALID_REQUEST */
    public static Identity decode(String text) {
        String[] parts = text.split(":", 3);
        try {
            if (parts.length == 3) {
                return Kind.valueOf(parts[0].toUpperCase(Locale.ROOT)).of(URLDecoder.decode(parts[1], UTF_8), parts[2]);
            }
        } catch (IllegalArgumentException e) {
            // It is reported like any other malformed value.
        }
        throw new BrokerException(
                ErrorCode.INVALID_REQUEST, "%s: '%.100s' (expected: KIND:NAME:ID)".formatted(HEADER, text));
    }

    /** Whether both are for the same name, but not for the same object. */
    boolean contradicts(Identity other) {
        return kind == other.kind && name.equals(other.name) && !id.equals(other.id);
    }

    BrokerException replaced() {
        String what = switch (kind) {
            case TOPIC -> "Topic '%s' was deleted and created again";
            case QUEUE -> "Queue '%s' was deleted and created again";
            case ROUTE -> "Route '%s' was deleted and created again";
            case GROUP -> "The offsets of group '%s' have changed";
            case SCHEDULE -> "Schedule '%s' was replaced";
            case TRANSACTION -> "Transactional id '%s' has started another transaction";
            case PARTITION_TRANSACTION -> "Producer '%s' has started another transaction";
        };
        return new BrokerException(
                ErrorCode.CONFLICT, what.formatted(name) + " since it was looked up, so the request was rejected.");
    }
}
