package io.gq.core.amqp;

import io.gq.core.queue.QueueConfig;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.BrokerHeaders;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What a client has declared about a queue, as it is stored in the queue's {@linkplain QueueConfig config}. */
public record QueueRules(Map<String, String> config) {

    public static final QueueRules NONE = new QueueRules(Map.of());

    private static final String PREFIX = QueueConfig.AMQP_PREFIX;
    private static final String NAME = PREFIX + "name";
    private static final String VIRTUAL_HOST = PREFIX + "vhost";
    private static final String DURABLE = PREFIX + "durable";
    private static final String OWNS_TOPIC = PREFIX + "owns-topic";
    private static final String MESSAGE_TTL = PREFIX + "x-message-ttl";
    private static final String EXPIRES = PREFIX + "x-expires";
    private static final String MAX_LENGTH = PREFIX + "x-max-length";
    private static final String OVERFLOW = PREFIX + "x-overflow";
    private static final String MAX_PRIORITY = PREFIX + "x-max-priority";
    private static final String DELIVERY_LIMIT = PREFIX + "x-delivery-limit";
    private static final String SINGLE_ACTIVE = PREFIX + "x-single-active-consumer";
    private static final String DEAD_LETTER_EXCHANGE = PREFIX + "x-dead-letter-exchange";
    private static final String DEAD_LETTER_KEY = PREFIX + "x-dead-letter-routing-key";
    private static final String REJECT_PUBLISH = "reject-publish";
    private static final List<String> ARGUMENTS = List.of(
            MESSAGE_TTL,
            EXPIRES,
            MAX_LENGTH,
            OVERFLOW,
            MAX_PRIORITY,
            DELIVERY_LIMIT,
            SINGLE_ACTIVE,
            DEAD_LETTER_EXCHANGE,
            DEAD_LETTER_KEY);

    /** RabbitMQ acts on these, and ignoring them would change what an application gets. */
    private static final Set<String> UNSUPPORTED =
            Set.of("x-max-length-bytes", "x-consumer-timeout", "x-max-age", "x-stream-max-segment-size-bytes");

    /** After a broker's death, its consumers' messages are redelivered within this time. */
    public static final Duration LEASE = Duration.ofSeconds(10);

    /** The settings of a topic that is created for a queue. Acknowledged messages stay for an hour, so that they can be replayed. */
    public static final Map<String, String> TOPIC_CONFIG =
            Map.of("retention_ms", Long.toString(Duration.ofHours(1).toMillis()));

    private static final int PRIORITY_MAX = 255;

    /**
     * @param arguments with strings as {@link String}
     * @throws IllegalArgumentException for an argument that is invalid, or that gq cannot honour
     */
    public static QueueRules declared(
            AmqpNames names, String name, boolean durable, Map<String, ? extends @Nullable Object> arguments) {
        Map<String, String> config = new TreeMap<>(
                Map.of(NAME, name, VIRTUAL_HOST, names.virtualHost(), DURABLE, Boolean.toString(durable)));
        arguments.forEach((argument, value) -> {
            try {
                String text = parse(argument, value);
                if (text != null) {
                    config.put(PREFIX + argument, text);
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "invalid arg '" + argument + "' for " + names.describe("queue", name) + ": " + e.getMessage(),
                        e);
            }
        });
        if (config.containsKey(DEAD_LETTER_KEY) && !config.containsKey(DEAD_LETTER_EXCHANGE)) {
            throw new IllegalArgumentException("invalid arg 'x-dead-letter-routing-key' for "
                    + names.describe("queue", name) + ": it needs x-dead-letter-exchange");
        }
        return new QueueRules(config);
    }

    /** Returns null for an argument that has no effect. */
    private static @Nullable String parse(String argument, @Nullable Object value) {
        require(!UNSUPPORTED.contains(argument), "gq does not support it");
        return switch (PREFIX + argument) {
            case MESSAGE_TTL -> number(value, 0, BrokerHeaders.TIME_MS_MAX);
            case EXPIRES -> number(value, 1, BrokerHeaders.TIME_MS_MAX);
            case MAX_LENGTH -> number(value, 0, Integer.MAX_VALUE);
            case MAX_PRIORITY -> number(value, 0, PRIORITY_MAX);
            case DELIVERY_LIMIT ->
                Objects.equals(Arguments.integer(value), -1L)
                        ? null
                        : number(value, 0, BrokerHeaders.ATTEMPTS_MAX_MAX - 1);
            case OVERFLOW -> oneOf(value, "drop-head", REJECT_PUBLISH);
            case SINGLE_ACTIVE -> {
                require(value instanceof Boolean, "expected a boolean");
                yield String.valueOf(value);
            }
            case DEAD_LETTER_EXCHANGE, DEAD_LETTER_KEY -> {
                require(
                        value instanceof String text && Arguments.isShort(text),
                        "expected a string of at most 255 bytes");
                yield String.valueOf(value);
            }
            case PREFIX + "x-queue-type" -> {
                var unused = oneOf(value, "classic", "quorum");
                yield null;
            }
            default -> null;
        };
    }

    private static String number(@Nullable Object value, long min, long max) {
        Long number = Arguments.integer(value);
        require(number != null && number >= min && number <= max, "expected an integer from " + min + " to " + max);
        return String.valueOf(number);
    }

    private static String oneOf(@Nullable Object value, String first, String second) {
        require(first.equals(value) || second.equals(value), "expected " + first + " or " + second);
        return String.valueOf(value);
    }

    private static void require(boolean condition, String expectation) {
        if (!condition) {
            throw new IllegalArgumentException(expectation);
        }
    }

    /** Returns the arguments that a later declaration must repeat, with null for those that it must omit. */
    public Map<String, @Nullable String> arguments() {
        Map<String, @Nullable String> arguments = new LinkedHashMap<>();
        ARGUMENTS.forEach(argument -> arguments.put(argument.substring(PREFIX.length()), config.get(argument)));
        return arguments;
    }

    /** Returns null for a queue that no AMQP client has declared. */
    public @Nullable String durable() {
        return config.get(DURABLE);
    }

    /** @param ownsTopic whether deleting the queue deletes its topic too */
    public QueuePolicy policy(boolean ownsTopic) {
        OptionalLong limit = deliveryLimit();
        return QueuePolicy.DEFAULT
                .withAttempts(
                        LEASE, limit.isPresent() ? (int) limit.getAsLong() + 1 : QueuePolicy.DEFAULT.attemptsMax())
                .withOrder(false, priorityMax() > 0)
                .withConfig(config)
                .withConfig(Map.of(
                        QueueConfig.REDELIVERY,
                        "immediate",
                        QueueConfig.ATTEMPTS,
                        limit.isPresent() ? "limited" : "unlimited",
                        QueueConfig.DEAD_LETTERS,
                        "discard",
                        OWNS_TOPIC,
                        Boolean.toString(ownsTopic)));
    }

    /** Returns the name by which clients know the queue. */
    public String name(String otherwise) {
        return config.getOrDefault(NAME, otherwise);
    }

    public String virtualHost() {
        return config.getOrDefault(VIRTUAL_HOST, AmqpNames.ROOT);
    }

    public boolean ownsTopic() {
        return Boolean.parseBoolean(config.get(OWNS_TOPIC));
    }

    /** Whether a client has declared it on a topic that existed. */
    public boolean borrowsTopic() {
        return isDeclared() && !ownsTopic();
    }

    /** Whether an AMQP client has declared it. */
    public boolean isDeclared() {
        return config.containsKey(NAME);
    }

    public static QueuePolicy owningTopic(QueuePolicy policy) {
        return policy.withConfig(Map.of(OWNS_TOPIC, "true"));
    }

    public OptionalLong messageTtlMs() {
        return number(MESSAGE_TTL);
    }

    public OptionalLong expiresMs() {
        return number(EXPIRES);
    }

    public OptionalLong lengthMax() {
        return number(MAX_LENGTH);
    }

    /** How often a message may be requeued. */
    public OptionalLong deliveryLimit() {
        return number(DELIVERY_LIMIT);
    }

    /** Whether a full queue rejects new messages, instead of dropping its oldest. */
    public boolean rejectsWhenFull() {
        return REJECT_PUBLISH.equals(config.get(OVERFLOW));
    }

    /** Returns 0 for a queue without priorities. */
    public int priorityMax() {
        return (int) Math.min(BrokerHeaders.PRIORITY_MAX, number(MAX_PRIORITY).orElse(0));
    }

    public boolean singleActiveConsumer() {
        return Boolean.parseBoolean(config.get(SINGLE_ACTIVE));
    }

    public @Nullable String deadLetterExchange() {
        return config.get(DEAD_LETTER_EXCHANGE);
    }

    public @Nullable String deadLetterKey() {
        return config.get(DEAD_LETTER_KEY);
    }

    private OptionalLong number(String key) {
        String text = config.get(key);
        return text == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text));
    }
}
