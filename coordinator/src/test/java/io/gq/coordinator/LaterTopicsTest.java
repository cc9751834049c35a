package io.gq.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.service.GroupService;
import io.gq.testing.Seeds;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A consumer applies its start setting to a topic's initial partitions and reads all others from their first record. */
class LaterTopicsTest {

    private static final Duration SETTLE = Duration.ofSeconds(2);

    /** Takes snapshots as often as it can. */
    private final SimulatedShard shard = new SimulatedShard(Seeds.of(1), 100);

    @BeforeEach
    void createTopic() {
        shard.topic("logs-old", 4);
    }

    @Test
    void shouldReadATopicCreatedAfterAPatternSubscriptionFromItsFirstRecord() {
        subscribe("a", "logs-.*");

        shard.topic("logs-new", 2);
        shard.scheduler.advance(SETTLE);

        assertThat(initialPartitions("logs-old")).isEqualTo(4);
        assertThat(initialPartitions("logs-new")).isZero();
    }

    @Test
    void shouldReadATopicCreatedAfterASubscriptionByNameFromItsFirstRecord() {
        subscribe("a", "", "orders");

        shard.topic("orders", 2);
        shard.scheduler.advance(SETTLE);

        assertThat(initialPartitions("orders")).isZero();
    }

    @Test
    void shouldDistinguishNewTopicsFromNewSubscriptionsInOneRebalance() {
        subscribe("a", "logs-.*");

        shard.topic("logs-new", 2);
        shard.topic("orders", 3);
        subscribe("b", "orders");

        assertThat(initialPartitions("logs-new")).isZero();
        assertThat(initialPartitions("orders")).isEqualTo(3);
    }

    @Test
    void shouldRememberTheSubscriptionWhileTheGroupIsEmpty() {
        subscribe("a", "logs-.*").leave();
        shard.scheduler.advance(SETTLE);
        assertThat(Group.of(group().toRecord())).as("restored from a snapshot").isEqualTo(group());
        shard.changeLeader();

        shard.topic("logs-new", 2);
        subscribe("b", "logs-.*");

        assertThat(initialPartitions("logs-new")).isZero();
        assertThat(shard.replayed().group("g")).contains(group());
    }

    @Test
    void shouldKeepTheReleasedBehaviourUntilTheUpgradeIsFinalized() {
        shard.featureLevel(2);
        subscribe("a", "logs-.*");
        shard.topic("logs-before", 2);
        shard.scheduler.advance(SETTLE);
        assertThat(initialPartitions("logs-before")).isEqualTo(2);
        assertThat(group().toRecord().hasSubscribed()).isFalse();

        shard.featureLevel(3);
        shard.scheduler.advance(SETTLE);
        shard.topic("logs-after", 2);
        shard.scheduler.advance(SETTLE);
        assertThat(initialPartitions("logs-after")).isZero();
    }

    private SimulatedMember subscribe(String id, String pattern, String... topics) {
        SimulatedMember member = new SimulatedMember(
                shard, id, "", Duration.ZERO, new GroupService.Subscription(List.of(topics), pattern, ""));
        shard.scheduler.advance(SETTLE);
        return member;
    }

    private Group group() {
        return shard.leader().machine().group("g").orElseThrow();
    }

    private int initialPartitions(String topic) {
        return group().topics().get(SimulatedShard.id(topic)).getFirstPartitions();
    }
}
