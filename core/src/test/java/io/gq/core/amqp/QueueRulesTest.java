package io.gq.core.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.queue.QueuePolicy;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class QueueRulesTest {

    private static QueueRules declared(Map<String, ?> arguments) {
        return QueueRules.declared(AmqpNames.of("shop"), "orders", true, arguments);
    }

    @Test
    void shouldKeepEveryArgumentInTheQueuesPolicy() {
        QueuePolicy policy = declared(Map.of(
                        "x-message-ttl",
                        0,
                        "x-expires",
                        60_000L,
                        "x-max-length",
                        (short) 5,
                        "x-overflow",
                        "reject-publish",
                        "x-max-priority",
                        255,
                        "x-delivery-limit",
                        (byte) 2,
                        "x-single-active-consumer",
                        true,
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        "failed"))
                .policy(false);

        QueueRules stored = new QueueRules(policy.config());

        assertThat(stored.name("other")).isEqualTo("orders");
        assertThat(stored.virtualHost()).isEqualTo("shop");
        assertThat(stored.durable()).isEqualTo("true");
        assertThat(stored.messageTtlMs()).hasValue(0);
        assertThat(stored.expiresMs()).hasValue(60_000);
        assertThat(stored.lengthMax()).hasValue(5);
        assertThat(stored.rejectsWhenFull()).isTrue();
        assertThat(stored.priorityMax()).isEqualTo(9);
        assertThat(stored.singleActiveConsumer()).isTrue();
        assertThat(stored.deadLetterExchange()).isEmpty();
        assertThat(stored.deadLetterKey()).isEqualTo("failed");
        assertThat(policy.attemptsMax()).as("the first delivery and two more").isEqualTo(3);
    }

    @Test
    void shouldTreatArgumentsWithoutAnEffectAsAbsent() {
        QueueRules rules = declared(Map.of("x-queue-type", "quorum", "x-delivery-limit", -1, "x-queue-mode", "lazy"));

        assertThat(rules).isEqualTo(declared(Map.of()));
        assertThat(rules.arguments()).containsEntry("x-delivery-limit", null).doesNotContainKey("x-queue-type");
    }

    @Test
    void shouldOwnATopicOnlyOnceItIsClaimed() {
        QueuePolicy borrowing = declared(Map.of()).policy(false);

        assertThat(new QueueRules(borrowing.config()).borrowsTopic()).isTrue();
        assertThat(new QueueRules(QueueRules.owningTopic(borrowing).config()).ownsTopic())
                .isTrue();
        assertThat(QueueRules.NONE.borrowsTopic()).isFalse();
    }

    static Stream<Map.Entry<String, Object>> invalidArguments() {
        return Stream.of(
                Map.entry("x-message-ttl", -1),
                Map.entry("x-message-ttl", "1000"),
                Map.entry("x-expires", 0),
                Map.entry("x-max-priority", 256),
                Map.entry("x-delivery-limit", 1_000),
                Map.entry("x-overflow", "reject-publish-dlx"),
                Map.entry("x-single-active-consumer", "true"),
                Map.entry("x-dead-letter-exchange", "é".repeat(128)),
                Map.entry("x-dead-letter-routing-key", "without an exchange"),
                Map.entry("x-queue-type", "stream"),
                Map.entry("x-max-length-bytes", 1));
    }

    @ParameterizedTest
    @MethodSource("invalidArguments")
    void shouldNameAnArgumentThatItCannotHonour(Map.Entry<String, Object> argument) {
        assertThatThrownBy(() -> declared(Map.ofEntries(argument)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("invalid arg '" + argument.getKey() + "' for queue 'orders' in vhost 'shop': ");
    }
}
