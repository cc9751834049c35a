package io.gq.it.kafka;

import static io.gq.it.kafka.GroupClients.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.producer.ProducerRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka's Java share consumer on gq's queues. */
@Tag("node")
@ExtendWith(KafkaTestBroker.class)
class KafkaShareGroupsTest {

    private final Admin admin = KafkaTestBroker.admin();
    private final GroupClients clients = GroupClients.onNewTopic(1);
    private final String group = clients.group;

    @BeforeEach
    void startFromEarliest() throws Exception {
        clients.configure(admin, Map.of("share.auto.offset.reset", "earliest", "share.heartbeat.interval.ms", "100"));
    }

    @AfterEach
    void close() {
        clients.close();
    }

    @Test
    void shouldShareOnePartitionAndRedeliverWhatAClosedConsumerHeld() throws Exception {
        clients.configure(admin, Map.of("share.record.lock.duration.ms", "3600000"));
        clients.produce(30);
        var other = clients.share();
        try (var closing = new RawShareMember(group, clients.topic)) {
            assertThat(closing.acquire(10)).isEqualTo(10);

            clients.acceptUntil(other, () -> clients.read.size() >= 20);
            assertThat(clients.read).isEqualTo(clients.written.subList(10, 30));
            assertThat(progress().startOffset()).isZero();
            assertThat(progress().lag()).contains(10L);
            assertThat(admin.describeShareGroups(List.of(group))
                            .all()
                            .get()
                            .get(group)
                            .members())
                    .hasSize(2);

            closing.closeSession();
        }
        clients.acceptUntil(other, () -> clients.read.size() >= 30);
        assertThat(clients.read).containsExactlyInAnyOrderElementsOf(clients.written);
        assertThat(progress().startOffset()).isEqualTo(30);
    }

    @Test
    void shouldDeadLetterRejectedRecordsAndThoseReleasedTooOften() throws Exception {
        clients.configure(admin, Map.of("share.delivery.count.limit", "3"));
        clients.produce(4);
        var consumer = clients.share();
        List<String> deliveries = new ArrayList<>();
        Map<String, AcknowledgeType> failures = Map.of("1", AcknowledgeType.RELEASE, "2", AcknowledgeType.REJECT);

        until(() -> {
            clients.process(consumer, record -> {
                deliveries.add(record.value() + "#" + record.deliveryCount().orElseThrow());
                return failures.getOrDefault(record.value(), AcknowledgeType.ACCEPT);
            });
            return !deliveries.isEmpty() && progress().startOffset() == 4;
        });

        assertThat(deliveries).containsExactlyInAnyOrder("0#1", "1#1", "2#1", "3#1", "1#2", "1#3");
        assertThat(Tool.GQ
                        .run(
                                "dead",
                                "list",
                                "share." + group + "." + clients.topic,
                                "--bootstrap",
                                KafkaTestBroker.grpcAddress())
                        .out())
                .contains("released by the share consumer", "rejected by the share consumer");
    }

    @Test
    void shouldDeadLetterOnlyTheRecordThatKeepsStoppingConsumers() throws Exception {
        clients.configure(admin, Map.of("share.delivery.count.limit", "1"));
        clients.produce(3);
        for (int restart = 0; restart < 2; restart++) {
            try (var consumer = clients.share()) {
                assertThat(GroupClients.acquire(consumer).get(0).value()).isEqualTo("0");
            }
        }

        clients.acceptUntil(clients.share(), () -> progress().startOffset() == 3);

        assertThat(clients.read).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void shouldRedeliverAfterTheRenewedLockExpiresAndRejectTheLateAcknowledgement() throws Exception {
        clients.configure(admin, Map.of("share.record.lock.duration.ms", "3600000"));
        clients.produce(1);
        try (var slow = new RawShareMember(group, clients.topic)) {
            assertThat(slow.acquire(1)).isOne();

            clients.configure(admin, Map.of("share.record.lock.duration.ms", "100"));
            assertThat(slow.acknowledge(0, AcknowledgeType.RENEW)).isEqualTo(Errors.NONE);
            clients.configure(admin, Map.of("share.record.lock.duration.ms", "3600000"));

            assertThat(GroupClients.acquire(clients.share()).get(0).deliveryCount())
                    .contains((short) 2);
            assertThat(slow.acknowledge(0, AcknowledgeType.ACCEPT)).isEqualTo(Errors.INVALID_RECORD_STATE);
        }
        assertThat(progress().lag()).contains(1L);
    }

    @Test
    void shouldAcceptARecordAfterItsLockWasRenewed() throws Exception {
        clients.configure(admin, Map.of("share.record.lock.duration.ms", "3600000"));
        clients.produce(1);
        var consumer = clients.share();

        for (AcknowledgeType type : List.of(AcknowledgeType.RENEW, AcknowledgeType.ACCEPT)) {
            ConsumerRecord<String, String> held = GroupClients.acquire(consumer).get(0);
            assertThat(held.deliveryCount()).contains((short) 1);
            consumer.acknowledge(held, type);
            assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
        }

        assertThat(progress().startOffset()).isOne();
    }

    @Test
    void shouldStartAtTheEndAndResetOffsetsOnlyWhileEmpty() throws Exception {
        clients.configure(admin, Map.of("share.auto.offset.reset", "latest"));
        clients.produce(4);
        var consumer = clients.share();
        clients.acceptUntil(consumer, () -> progress() != null);
        clients.produce(1);
        clients.acceptUntil(consumer, () -> !clients.read.isEmpty());
        Map<TopicPartition, Long> reset = Map.of(clients.partition(0), 2L);
        assertThatThrownBy(admin.alterShareGroupOffsets(group, reset).all()::get)
                .hasCauseInstanceOf(GroupNotEmptyException.class);
        assertThatThrownBy(admin.deleteShareGroups(List.of(group)).all()::get)
                .hasCauseInstanceOf(GroupNotEmptyException.class);

        consumer.close();
        admin.alterShareGroupOffsets(group, reset).all().get();
        try (var again = clients.share()) {
            clients.acceptUntil(again, () -> clients.read.size() >= 4);
        }
        assertThat(clients.read).containsExactly("4", "2", "3", "4");

        assertThat(shareGroups()).contains(group);
        admin.deleteShareGroups(List.of(group)).all().get();
        assertThat(shareGroups()).doesNotContain(group);
    }

    @Test
    void shouldDeliverFromSeveralTopicsIncludingDelayedRecords() throws Exception {
        String delayed = KafkaTestBroker.topic(2);
        var consumer = clients.share();
        consumer.subscribe(List.of(clients.topic, delayed));
        clients.produce(2);
        try (GqClient gq = GqClient.connect(KafkaTestBroker.grpcAddress());
                var producer = gq.producer().build()) {
            producer.send(ProducerRecord.ofText(delayed, "later").deliverAfter(Duration.ofMillis(200)))
                    .get();
        }

        clients.acceptUntil(consumer, () -> clients.read.size() >= 3);

        assertThat(clients.read).containsExactlyInAnyOrder("0", "1", "later");
    }

    @Test
    void shouldDeliverOpenAndAbortedTransactionsOnlyWhileReadingUncommitted() throws Exception {
        clients.configure(admin, Map.of("share.isolation.level", "read_uncommitted"));
        var consumer = clients.share();
        try (var producer = TextClients.producer(KafkaTestBroker.address(), Map.of("transactional.id", group))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(TextClients.record(clients.topic, "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(TextClients.record(clients.topic, "open")).get();
            clients.acceptUntil(consumer, () -> clients.read.size() >= 2);

            clients.configure(admin, Map.of("share.isolation.level", "read_committed"));
            producer.send(TextClients.record(clients.topic, "hidden")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(TextClients.record(clients.topic, "committed")).get();
            producer.commitTransaction();
        }
        clients.acceptUntil(consumer, () -> clients.read.size() >= 3);

        assertThat(clients.read).containsExactly("aborted", "open", "committed");
    }

    @Test
    void shouldCopyOnlyCommittedRecordsToTheDeadLetterTopic() throws Exception {
        String letters = KafkaTestBroker.topic(1);
        clients.configure(
                admin,
                Map.of("share.isolation.level", "read_uncommitted", "errors.deadletterqueue.topic.name", letters));
        var consumer = clients.share();
        try (var producer = TextClients.producer(KafkaTestBroker.address(), Map.of("transactional.id", group))) {
            producer.initTransactions();
            for (String outcome : List.of("aborted", "committed")) {
                producer.beginTransaction();
                producer.send(TextClients.record(clients.topic, outcome)).get();
                List<String> rejected = new ArrayList<>();
                until(() -> {
                    clients.process(consumer, record -> {
                        rejected.add(record.value());
                        return AcknowledgeType.REJECT;
                    });
                    return rejected.contains(outcome);
                });
                if (outcome.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }

        try (var reader = TextClients.consumer(KafkaTestBroker.address(), letters, Map.of())) {
            assertThat(TextClients.readTo(reader, 1))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("committed");
        }
    }

    @Test
    void shouldCopyDeadLettersToTheNamedTopicAndKeepIt() throws Exception {
        String letters = "dlq." + clients.topic;
        clients.configure(admin, Map.of("errors.deadletterqueue.topic.name", letters));
        clients.produce(1);
        var consumer = clients.share();
        until(() -> {
            clients.process(consumer, record -> AcknowledgeType.REJECT);
            return admin.listTopics().names().get().contains(letters);
        });

        try (var reader = TextClients.consumer(KafkaTestBroker.address(), letters, Map.of())) {
            assertThat(TextClients.readTo(reader, 1))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("0");
        }
        assertThatThrownBy(() -> clients.configure(admin, Map.of("errors.deadletterqueue.topic.name", "dlq.other")))
                .hasMessageContaining("Delete its offsets before");
    }

    private List<String> shareGroups() throws Exception {
        return admin.listGroups(ListGroupsOptions.forShareGroups()).all().get().stream()
                .map(GroupListing::groupId)
                .toList();
    }

    private SharePartitionOffsetInfo progress() throws Exception {
        return admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .all()
                .get()
                .get(group)
                .get(clients.partition(0));
    }
}
