package io.gq.core.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.amqp.Binding;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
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

    /** The id of an object that does not exist, so that one that is created later is not taken for the one that was meant. */
    public static final String NONE = "none";

    public enum Kind {
        TOPIC,
        QUEUE,
        ROUTE,
        GROUP,
        SCHEDULE,
        TRANSACTION,
        PARTITION_TRANSACTION,
        USER,
        TENANT,
        ISSUER,
        QUOTA,
        EXCHANGE;

        public Identity of(String name, Object id) {
            return new Identity(this, name, id.toString());
        }
    }

    /** Under Kafka's original protocol, successive transactions share an epoch and differ only in their start. */
    public static Identity ofTransaction(String transactionalId, long producerId, int epoch, long startTimeMs) {
        return Kind.TRANSACTION.of(transactionalId, producerId + "-" + epoch + "-" + startTimeMs);
    }

    /** A group has no id, so it is known by the offsets that its deletion would destroy. Log commands hold this hash, so it must not change. */
    public static Identity ofGroup(String group, Stream<GroupPosition> offsets) {
        return Kind.GROUP.of(group, hash(offsets.map(at -> at.topic() + "/" + at.partition() + "/" + at.offset())));
    }

    public static Identity ofGroup(String group, List<GroupService.Offset> offsets) {
        return ofGroup(
                group, offsets.stream().map(at -> new GroupPosition(at.topic().value(), at.partition(), at.offset())));
    }

    /** A quota is known by its limits. Log commands hold this hash, so it must not change. */
    public static Identity ofQuota(Quota quota) {
        return Kind.QUOTA.of(
                quotaName(quota.entity()),
                hash(quota.limits().entrySet().stream()
                        .map(limit -> limit.getKey() + "=" + Double.doubleToLongBits(limit.getValue()))));
    }

    /** Clients declare an exchange again and again, so it has no id. It is known by the bindings that its deletion would destroy. */
    public static Identity ofExchange(String name, List<Binding> bindings) {
        return Kind.EXCHANGE.of(
                name,
                hash(bindings.stream()
                        .filter(binding -> binding.touches(name, ""))
                        .map(Binding::toString)));
    }

    private static UUID hash(Stream<String> parts) {
        return UUID.nameUUIDFromBytes(
                parts.sorted().collect(Collectors.joining(" ")).getBytes(UTF_8));
    }

    public record GroupPosition(UUID topic, int partition, long offset) {}

    public static String scheduleName(String topic, String schedule) {
        return topic + "/" + schedule;
    }

    public static String transactionName(TopicPartition partition, long producerId) {
        return partition + "/" + producerId;
    }

    public static String quotaName(QuotaEntity entity) {
        return Stream.of(entity.user(), entity.clientId(), entity.ip())
                .map(part -> Objects.toString(part, ""))
                .collect(Collectors.joining("/"));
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

    /** The CONFLICT that a request for another object with this name fails with. */
    public BrokerException replaced() {
        String what = switch (kind) {
            case TOPIC -> "Topic '%s' was deleted and created again";
            case QUEUE -> "Queue '%s' was deleted and created again";
            case ROUTE -> "Route '%s' was deleted and created again";
            case GROUP -> "The offsets of group '%s' have changed";
            case SCHEDULE -> "Schedule '%s' was deleted and created again";
            case TRANSACTION -> "Transactional id '%s' has started another transaction";
            case PARTITION_TRANSACTION -> "Producer '%s' has started another transaction";
            case USER -> "User '%s' was deleted and created again";
            case TENANT -> "Tenant '%s' was deleted and created again";
            case ISSUER -> "Issuer '%s' was created or deleted";
            case QUOTA -> "The limits of the quota '%s' have changed";
            case EXCHANGE -> "The bindings of exchange '%s' have changed";
        };
        return new BrokerException(
                ErrorCode.CONFLICT, what.formatted(name) + " since it was looked up, so the request was rejected.");
    }
}
