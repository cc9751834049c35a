package io.gq.controller.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.TestCluster;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.RouteWire;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.route.Route;
import io.gq.core.route.RouteDefinition;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.ChangeRoute;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RouteControlTest {
    private final TestCluster cluster = TestCluster.of(3);

    @BeforeEach
    void createTopics() {
        Stream.of("a", "b", "c", "dead").forEach(topic -> cluster.create(topic, 1, 1));
    }

    @Test
    void shouldStoreARouteAndAcceptARepeatedCommand() {
        Route route = create("r", "a", "b");
        ClusterImage before = cluster.image;

        change(route, ChangeRoute.newBuilder().setCreate(RouteWire.toRecord(route)));
        change(route, ChangeRoute.newBuilder().setAlter(RouteWire.toSpec("a", route.definition())));

        assertThat(cluster.image).isSameAs(before);
        assertThat(ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(before)))
                        .routes())
                .containsExactly(route);
        assertRejected(() -> create("r", "a", "c"), ErrorCode.ROUTE_EXISTS, "'r' already exists");
    }

    @Test
    void shouldRejectCycles() {
        Route first = create("first", "a", "b");
        create("second", "b", "c");

        assertRejected(() -> create("r", "a", "a"), ErrorCode.INVALID_ROUTE, "cycle: a -> a.");
        assertRejected(() -> create("r", "c", "a"), ErrorCode.INVALID_ROUTE, "cycle: c -> a -> b -> c.");
        assertRejected(
                () -> change(
                        first,
                        ChangeRoute.newBuilder()
                                .setAlter(RouteWire.toSpec("", new RouteDefinition(List.of(), false, "c", "a")))),
                ErrorCode.INVALID_ROUTE,
                "cycle: a -> a.");
        assertThat(create("diamond", "a", "c").revision()).isEqualTo(1);
    }

    @Test
    void shouldKeepTargetsButDeleteRoutesWithTheirSource() {
        create("r", "a", "b");

        assertRejected(() -> deleteTopic("b"), ErrorCode.TOPIC_IN_USE, "route 'r' writes to it");
        assertRejected(() -> deleteTopic("dead"), ErrorCode.TOPIC_IN_USE, "route 'r' writes to it");
        assertRejected(
                () -> alterTopic("dead", "cleanup_policy", "compact"),
                ErrorCode.INVALID_CONFIG,
                "dead letters of route 'r'");
        deleteTopic("a");
        assertThat(cluster.image.routes()).isEmpty();
        deleteTopic("b");
    }

    @Test
    void shouldReviseARouteWheneverARecordCouldGoElsewhere() {
        Route route = create("r", "a", "b");

        cluster.take(cluster.proposals.addPartitions(cluster.image, Map.of(), TopicSpec.named("b"), 2));
        alterTopic("b", "cleanup_policy", "compact");
        change(route, ChangeRoute.newBuilder().setAlter(RouteWire.toSpec("", to("c"))));
        assertThat(cluster.image.route("r").orElseThrow().revision()).isEqualTo(4);

        cluster.take(cluster.proposals.addPartitions(cluster.image, Map.of(), TopicSpec.named("a"), 2));
        alterTopic("b", "retention_ms", "60000");
        change(route, ChangeRoute.newBuilder().setPaused(true));
        assertThat(cluster.image.route("r").orElseThrow())
                .matches(Route::paused)
                .matches(paused -> paused.revision() == 4 && paused.readsFromStart(1) && !paused.readsFromStart(0));
    }

    @Test
    void shouldLetABacklogReachAFormerTargetOnlyUntilThatIsDeleted() {
        Route route = create("r", "a", "b");
        change(route, ChangeRoute.newBuilder().setAlter(RouteWire.toSpec("", to("c"))));
        Route altered = cluster.image.route("r").orElseThrow();
        assertThat(RouteWire.fromRecord(RouteWire.toRecord(altered)).mayWriteTo("b", 1))
                .isTrue();

        deleteTopic("b");

        Route later = cluster.image.route("r").orElseThrow();
        assertThat(later.mayWriteTo("b", 1)).isFalse();
        assertThat(later.mayWriteTo("c", 2)).isTrue();
    }

    @Test
    void shouldKeepABacklogFromANewTopicThatALaterRuleNames() {
        cluster.image = cluster.image
                .change(0)
                .featureLevel(Feature.NAMED_IDENTITIES.level())
                .build();
        Route route = create("r", "a", "b");
        alter(route, "c");
        assertThat(alter(route, "b").mayWriteTo("b", 1))
                .as("the same topic again")
                .isTrue();
        alter(route, "c");
        deleteTopic("b");
        cluster.create("b", 1, 1);

        long added = alter(route, "b").revision();
        Route stored = RouteWire.fromRecord(RouteWire.toRecord(alter(route, "c")));

        assertThat(stored.mayWriteTo("b", added - 1)).isFalse();
        assertThat(stored.mayWriteTo("b", added)).isTrue();
        deleteTopic("b");
        assertThat(cluster.image.route("r").orElseThrow().addedAt()).containsOnlyKeys("c");
    }

    @Test
    void shouldStoreNoAdditionsThatOlderReplicasWouldLack() {
        cluster.image = cluster.image
                .change(0)
                .featureLevel(Feature.NAMED_IDENTITIES.level() - 1)
                .build();

        assertThat(alter(create("r", "a", "b"), "c").addedAt()).isEmpty();
    }

    private Route alter(Route route, String target) {
        change(route, ChangeRoute.newBuilder().setAlter(RouteWire.toSpec("", to(target))));
        return cluster.image.route(route.name()).orElseThrow();
    }

    @Test
    void shouldNotLetALateCommandChangeASuccessor() {
        Route deleted = create("r", "a", "b");
        change(deleted, ChangeRoute.newBuilder().setDelete(true));
        Route successor = create("r", "a", "b");

        change(deleted, ChangeRoute.newBuilder().setDelete(true));
        assertRejected(
                () -> change(deleted, ChangeRoute.newBuilder().setPaused(true)),
                ErrorCode.UNKNOWN_ROUTE,
                "'r' does not exist");
        assertThat(cluster.image.routes()).containsExactly(successor);
    }

    @Test
    void shouldRejectWhatIsInvalidOrPastALimit() {
        assertRejected(() -> create("r", "a", "missing"), ErrorCode.UNKNOWN_TOPIC, "'missing' does not exist");
        assertRejected(() -> create("a b", "a", "b"), ErrorCode.INVALID_ROUTE, "route: 'a b'");
        assertRejected(() -> create("r", CoordinatorTopic.NAME, "b"), ErrorCode.INVALID_TOPIC, "topic name");
        assertRejected(
                () -> create("r", "a", "dead"), ErrorCode.INVALID_ROUTE, "both a target and the dead-letter topic");
        assertRejected(
                () -> new RouteDefinition(List.of(), false, "", "dead"), ErrorCode.INVALID_ROUTE, "at least one rule");
        assertRejected(
                () -> new RouteDefinition(
                        Collections.nCopies(101, new RouteDefinition.Rule("", "b")), false, "", "dead"),
                ErrorCode.INVALID_ROUTE,
                "rules: 101");
        assertThat(RouteControl.decide(cluster.image, ChangeRoute.getDefaultInstance(), 1)
                        .isAccepted())
                .isFalse();
        IntStream.range(0, RouteControl.ROUTES_PER_SOURCE_MAX).forEach(i -> create("r" + i, "a", "b"));
        assertRejected(() -> create("r", "a", "b"), ErrorCode.INVALID_ROUTE, "source of 32 routes");
    }

    private Route create(String name, String source, String target) {
        Route route = new Route(cluster.proposals.newRouteId(), name, source, to(target), false, 1, 1, false);
        change(route, ChangeRoute.newBuilder().setCreate(RouteWire.toRecord(route)));
        return route;
    }

    private static RouteDefinition to(String target) {
        return new RouteDefinition(List.of(new RouteDefinition.Rule("key exists", target)), true, "", "dead");
    }

    private void change(Route route, ChangeRoute.Builder change) {
        cluster.take(cluster.proposals.changeRoute(
                cluster.image,
                change.setName(route.name()).setRouteId(route.id().toString()).build()));
    }

    private void deleteTopic(String name) {
        cluster.take(cluster.proposals.deleteTopic(cluster.image, TopicSpec.named(name)));
    }

    private void alterTopic(String name, String key, String value) {
        cluster.image =
                cluster.image.change(0).featureLevel(Feature.LEVEL_KNOWN).build();
        cluster.take(cluster.proposals.alterTopic(cluster.image, TopicSpec.named(name), Map.of(key, value), List.of()));
    }

    private static void assertRejected(Runnable call, ErrorCode code, String message) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContaining(message);
    }
}
