package io.gq.it;

import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.half.HalfMessage;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.half.TransactionChecker;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.service.ReadLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Writes, lists and reads half messages, with checks that come quickly. */
record HalfMessageClient(GqClient client) {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(100);

    static final String GROUP = "shop";

    HalfMessageProducer.Builder producer(String topic, TransactionChecker checker) {
        return client.halfMessages()
                .producer(topic, GROUP, checker)
                .checkAfter(SHORT)
                .checkInterval(SHORT);
    }

    List<HalfMessage> undecided(String topic) {
        List<HalfMessage> messages = new ArrayList<>();
        client.halfMessages().forEach(topic, "", false, messages::add);
        return messages;
    }

    List<String> read(String topic) {
        List<String> values = new ArrayList<>();
        try (Consumer consumer = client.consumer().start(OffsetReset.EARLIEST).build()) {
            consumer.assignTopics(List.of(topic));
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment(), ReadLevel.LINEARIZABLE);
            await().pollInSameThread().atMost(LONG).until(() -> {
                consumer.poll(SHORT).forEach(record -> values.add(record.valueText()));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return values;
    }

    static String value(HalfMessage message) {
        return BrokerHeaders.text(message.records().get(0).value());
    }
}
