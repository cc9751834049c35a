package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessage;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.ErrorCode;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.Resource;
import io.gq.core.security.Tenant;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SecureCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Permissions, quotas and tenant limits apply to half messages. */
@Tag("node")
class HalfMessageAccessTest {

    private static final String TOPIC = "orders";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static SecureCluster secure;

    @BeforeAll
    static void start() throws Exception {
        secure = SecureCluster.start(ClusterFixture.named("half-access").nodes(1));
        secure.admin().admin().createTopic(NewTopic.of(TOPIC, 1, 1));
    }

    @AfterAll
    static void stop() {
        secure.close();
    }

    @Test
    void shouldKeepProducerGroupsApart() {
        try (GqClient shop = producerOf("shop");
                GqClient other = producerOf("other")) {
            HalfMessage message = producer(shop, TOPIC, "shop").prepare(ProducerRecord.ofText(TOPIC, "order"));

            assertDenied(() -> producer(other, TOPIC, "shop").prepare(ProducerRecord.ofText(TOPIC, "order")));
            assertDenied(() -> other.halfMessages().commit(message));
            assertDenied(() -> other.halfMessages().rollback(message));
            assertDenied(() -> other.halfMessages().recheck(message));
            assertDenied(() -> other.halfMessages().find(TOPIC, "shop", message.id()));

            assertThat(secure.admin().halfMessages().find(TOPIC, "shop", message.id()))
                    .isPresent();
            assertThat(shop.halfMessages().commit(message)).isPositive();
        }
    }

    @Test
    void shouldThrottlePreparesButNotCommits() {
        secure.admin()
                .security()
                .alterQuota(QuotaEntity.ofUser("limited"), Map.of("producer_byte_rate", 100.0), Set.of());
        try (GqClient client = producerOf("limited")) {
            HalfMessage large = producer(client, TOPIC, "limited").prepare(ProducerRecord.of(TOPIC, new byte[100_000]));
            ProducerRecord next = ProducerRecord.ofText(TOPIC, "next").within(Duration.ofSeconds(1));

            assertFails(
                    ErrorCode.THROTTLED,
                    () -> producer(client, TOPIC, "limited").prepare(next));
            assertThat(client.halfMessages().commit(large)).isPositive();
        }
    }

    @Test
    void shouldRejectPreparesButNotCommitsOfAFullTenant() {
        String topic = "small.orders";
        secure.admin().security().putTenant(new Tenant("small", 0, 0, 1_000));
        secure.admin().admin().createTopic(NewTopic.of(topic, 1, 1));
        try (HalfMessageProducer producer = producer(secure.admin(), topic, "small.shop")) {
            HalfMessage large = producer.prepare(ProducerRecord.of(topic, new byte[10_000]));

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertFails(
                            ErrorCode.TENANT_LIMIT_EXCEEDED,
                            () -> producer.prepare(ProducerRecord.ofText(topic, "next"))));
            assertThat(producer.commit(large)).isPositive();

            // The commit has used up almost all of the reserve, and the markers of rollbacks take the rest.
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertFails(
                            ErrorCode.TENANT_LIMIT_EXCEEDED, () -> producer.rollback(neverPrepared(large))));
        }
    }

    @Test
    void shouldNotReportAnUndeliveredCommitAsAFailedPrepare() {
        try (GqClient client = producerOf("revoked")) {
            Decision decision = producer(client, TOPIC, "revoked")
                    .send(ProducerRecord.ofText(TOPIC, "order"), message -> {
                        secure.admin().security().deleteUser("revoked");
                        secure.awaitPropagation();
                        return Decision.COMMIT;
                    });

            assertThat(decision).isEqualTo(Decision.COMMIT);
        }
        List<HalfMessage> undecided = new ArrayList<>();
        secure.admin().halfMessages().forEach(TOPIC, "revoked", false, undecided::add);
        assertThat(undecided).hasSize(1);

        secure.admin().admin().createTopic(NewTopic.of("deleted", 1, 1));
        try (HalfMessageProducer producer = producer(secure.admin(), "deleted", "shop")) {
            assertFails(
                    ErrorCode.UNKNOWN_HALF_MESSAGE,
                    () -> producer.send(ProducerRecord.ofText("deleted", "order"), message -> {
                        secure.admin().admin().deleteTopic("deleted");
                        return Decision.COMMIT;
                    }));
        }
    }

    private static HalfMessage neverPrepared(HalfMessage like) {
        return new HalfMessage(
                like.topicPartition(),
                like.group(),
                UUID.randomUUID().toString(),
                like.records(),
                like.prepared(),
                0,
                like.nextCheck());
    }

    private static GqClient producerOf(String group) {
        secure.createUser(
                group,
                Acl.allow(group, Operation.WRITE, Resource.topic(TOPIC)),
                Acl.allow(group, Operation.WRITE, Resource.transactionalId(group)));
        return secure.connect(group);
    }

    private static HalfMessageProducer producer(GqClient client, String topic, String group) {
        return client.halfMessages()
                .producer(topic, group, message -> Decision.UNKNOWN)
                .build();
    }

    private static void assertDenied(ThrowingCallable call) {
        assertFails(ErrorCode.UNAUTHORIZED, call);
    }

    private static void assertFails(ErrorCode code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
