package io.gq.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessage;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.TopicPartition;
import io.gq.junit.GqBroker;
import io.gq.junit.GqExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(GqExtension.class)
@Tag("node")
class HalfMessageTest {

    static final String GROUP = "billing";

    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(100);

    private GqClient client;
    private String topic;
    private String url;

    @BeforeEach
    void connect(GqBroker broker, TestInfo test, @TempDir Path folder) {
        // By default, H2 acknowledges a commit before it writes it.
        url = "jdbc:h2:file:" + folder.resolve("payments") + ";WRITE_DELAY=0;LOCK_TIMEOUT=100";
        topic = test.getTestMethod().orElseThrow().getName();
        client = GqClient.connect(broker.bootstrap());
        try (Admin admin = client.admin()) {
            admin.createTopic(NewTopic.of(topic, 2, 1));
        }
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void shouldPublishExactlyTheBookedPaymentsAfterACrash(GqBroker broker, @TempDir Path logs) throws Exception {
        Path output = logs.resolve("payments.log");
        int exit = DyingPayments.run(url, broker.bootstrap(), topic, output.toFile());
        assertThat(exit).as("%s", Files.readString(output)).isEqualTo(DyingPayments.EXIT_CODE);

        Payments payments = new Payments(url);
        try (HalfMessageProducer producer = producer(LONG)) {
            producer.send(record("later"), message -> payments.book(message, "later", 1));
            producer.send(record("invalid"), message -> payments.book(message, "invalid", 0));
            awaitDecisions();
        }

        assertThat(booked()).containsExactly("booked", "later");
        assertThat(published()).containsExactlyInAnyOrder("booked", "later");
    }

    @Test
    void shouldFailATransactionThatStartsAfterItsCheck() throws SQLException {
        Payments payments = new Payments(url);
        try (HalfMessageProducer producer = producer(SHORT)) {
            Decision decision = producer.send(record("slow"), message -> {
                awaitDecisions();
                return payments.book(message, "slow", 1);
            });

            assertThat(decision).isEqualTo(Decision.ROLLBACK);
        }
        assertThat(booked()).isEmpty();
        assertThat(published()).isEmpty();
    }

    @Test
    void shouldNotRollBackWhileTheTransactionIsOpen() throws SQLException {
        new Payments(url);
        HalfMessage message;
        try (Connection transaction = DriverManager.getConnection(url)) {
            transaction.setAutoCommit(false);
            try (HalfMessageProducer unchecked = client.halfMessages()
                    .producer(topic, GROUP, any -> Decision.UNKNOWN)
                    .checkAfter(SHORT)
                    .checkInterval(SHORT)
                    .checksMax(10_000)
                    .build()) {
                message = unchecked.prepare(record("open"));
            }
            DecisionTable decisions = new DecisionTable(url);
            Payments.write(transaction, message, "open", 1);
            int before = checks(message);
            client.halfMessages().producer(topic, GROUP, decisions).build();

            await().atMost(LONG).until(() -> checks(message) > before);
            transaction.commit();
        }
        awaitDecisions();

        assertThat(booked()).containsExactly("open");
        assertThat(published()).containsExactly("open");
    }

    @Test
    void shouldRunTheExample(GqBroker broker) throws SQLException {
        HalfMessageExample.main(new String[] {broker.bootstrap()});

        topic = "payments";
        assertThat(published()).containsExactlyInAnyOrder("250 cents", "990 cents");
    }

    private HalfMessageProducer producer(Duration checkAfter) throws SQLException {
        return client.halfMessages()
                .producer(topic, GROUP, new DecisionTable(url))
                .checkAfter(checkAfter)
                .build();
    }

    private ProducerRecord record(String id) {
        return ProducerRecord.ofText(topic, id);
    }

    private int checks(HalfMessage message) {
        return client.halfMessages()
                .find(topic, GROUP, message.id())
                .orElseThrow()
                .checks();
    }

    private void awaitDecisions() {
        await().atMost(LONG).until(() -> {
            List<HalfMessage> undecided = new ArrayList<>();
            client.halfMessages().forEach(topic, GROUP, false, undecided::add);
            return undecided.isEmpty();
        });
    }

    private List<String> booked() throws SQLException {
        List<String> ids = new ArrayList<>();
        try (Connection database = DriverManager.getConnection(url);
                Statement statement = database.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM payments ORDER BY id")) {
            while (rows.next()) {
                ids.add(rows.getString(1));
            }
        }
        return ids;
    }

    private List<String> published() {
        List<String> values = new ArrayList<>();
        try (Consumer consumer = client.consumer().start(OffsetReset.EARLIEST).build()) {
            consumer.assignTopics(List.of(topic));
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            await().pollInSameThread().atMost(LONG).until(() -> {
                consumer.poll(SHORT).forEach(record -> values.add(record.valueText()));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return values;
    }
}
