package io.gq.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.BrokerAddress;
import io.gq.client.ClientConfig;
import io.gq.client.fake.FakeBroker;
import io.gq.client.fake.FakeCluster;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetadataCacheTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int LOOKUPS = 50;

    private final AtomicInteger draws = new AtomicInteger();
    private final FakeCluster cluster = FakeCluster.start(3);
    private final ClientRuntime client = new ClientRuntime(
            ClientConfig.of(BrokerAddress.parseList(cluster.bootstrap())),
            new ClientRuntime.Outside(
                    InstantSource.system(),
                    System::nanoTime,
                    this::draw,
                    name -> task -> new Thread(task, name),
                    LockSupport::parkNanos));
    private final MetadataCache metadata = client.metadata();

    private long draw() {
        draws.incrementAndGet();
        return ThreadLocalRandom.current().nextLong();
    }

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void shouldAcceptAConfirmedAbsenceAfterOneRequest() {
        assertUnknown(metadata.topicNow("none", TIMEOUT));

        assertThat(metadata.refreshes()).isOne();
    }

    @Test
    void shouldRepeatTheRequestIfTheAbsenceIsNotConfirmed() {
        cluster.confirmNoAbsence();

        assertUnknown(metadata.topicNow("none", TIMEOUT));

        assertThat(metadata.refreshes()).isGreaterThan(1);
    }

    @Test
    void shouldWaitForATopicThatAProducerOrConsumerNeeds() {
        assertUnknown(metadata.topic("none", TIMEOUT));

        assertThat(metadata.refreshes()).isGreaterThan(1);
    }

    @Test
    void shouldKeepAskingForAProducerAfterALookupHasGivenUp() {
        metadata.track("other");
        CompletableFuture<TopicView> needed = metadata.topic("none", Duration.ofHours(1));

        assertUnknown(metadata.topicNow("none", TIMEOUT));

        await().atMost(TIMEOUT).until(needed::isDone);
        assertUnknown(needed);
    }

    @Test
    void shouldFollowTheLeaderOfATopicThatExistedAtAnEarlierRefresh() {
        TopicPartition partition = new TopicPartition("t", 0);
        cluster.createTopic("t", 1);
        metadata.requestRefresh();
        await().atMost(TIMEOUT).until(() -> !metadata.view().brokers().isEmpty());
        int next = metadata.topic("t", TIMEOUT).join().partitions().get(0).leader() % 3 + 1;
        cluster.createTopic("other", 1);

        cluster.moveLeader(partition, next);
        metadata.topicNow("other", TIMEOUT).join();

        assertThat(metadata.view().partition(partition))
                .map(PartitionView::leader)
                .hasValue(next);
    }

    /** Each backoff draws its jitter from the client's random numbers. */
    @Test
    void shouldNotBackOffBetweenLookupsThatSucceed() {
        cluster.createTopic("t", 1);
        metadata.topicNow("t", TIMEOUT).join();
        draws.set(0);

        for (int i = 0; i < LOOKUPS; i++) {
            metadata.topicNow("t", TIMEOUT).join();
        }

        assertThat(draws).hasValueLessThan(LOOKUPS / 2);
    }

    @Test
    void shouldWaitLongerForTheMetadataOfALargeTopicBeforeAskingAnotherBroker() {
        cluster.createTopic("large", 10_000);
        metadata.topicNow("large", TIMEOUT).join();
        metadata.topicNow("large", TIMEOUT).join(); // lets the hedged requests of the first lookup arrive
        long before = metadataCalls();
        cluster.brokers().forEach(FakeBroker::freeze);
        long startNanos = System.nanoTime();

        CompletableFuture<TopicView> lookup = metadata.topicNow("large", TIMEOUT);
        await().atMost(TIMEOUT).until(() -> metadataCalls() >= before + 3);

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(900));
        cluster.brokers().forEach(FakeBroker::unfreeze);
        assertThat(lookup.join().partitions()).hasSize(10_000);
    }

    private long metadataCalls() {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.calls().stream())
                .filter("Metadata"::equals)
                .count();
    }

    private static void assertUnknown(CompletableFuture<?> lookup) {
        assertThatThrownBy(lookup::join).cause().hasFieldOrPropertyWithValue("code", ErrorCode.UNKNOWN_TOPIC);
    }
}
