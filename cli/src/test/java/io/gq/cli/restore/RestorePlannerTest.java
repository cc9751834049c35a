package io.gq.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.restore.RestorePlan.Action;
import io.gq.cli.store.format.Manifest;
import io.gq.client.admin.TopicDescription;
import io.gq.client.load.BackupMetadata;
import io.gq.client.load.BackupSecurity;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class RestorePlannerTest {

    private static final ByteBuffer OPAQUE = ByteBuffer.allocate(0);
    private static final BackupMetadata METADATA = new BackupMetadata(
            Map.of(
                    "logs", new BackupMetadata.Topic(1, Map.of(), List.of()),
                    "mail-dead", new BackupMetadata.Topic(3, Map.of(), List.of()),
                    "mail",
                            new BackupMetadata.Topic(
                                    3,
                                    Map.of("retention_ms", "5"),
                                    List.of(
                                            new BackupMetadata.Queue("mail", "mail-dead", OPAQUE),
                                            new BackupMetadata.Queue("audit", "", OPAQUE)))),
            List.of(new BackupMetadata.Route("copy", Set.of("logs", "mail"), OPAQUE)),
            Map.of(),
            BackupSecurity.NONE);

    private final Map<String, TopicDescription> topics = new HashMap<>();
    private final Map<String, String> queues = new HashMap<>();
    private final Map<String, String> routes = new HashMap<>();
    private final TargetCluster cluster = new TargetCluster("west", 4, 2, topics, queues, routes);

    private void exists(String name, String source, boolean loading) {
        topics.put(name, new TopicDescription(name, new UUID(0, topics.size()), List.of(), Map.of(), loading, source));
    }

    private static Manifest point(long sequence) {
        return point(sequence, 3);
    }

    private static Manifest point(long sequence, int featureLevel) {
        Manifest.Partition empty = new Manifest.Partition(0, 7, 7, 0, SampleBackup.SOURCE, List.of(), List.of());
        return new Manifest(
                sequence,
                0,
                "east",
                featureLevel,
                List.of(),
                List.of(),
                Stream.of("logs", "mail", "mail-dead")
                        .map(name -> new Manifest.Topic(name, "id-" + name, List.of(empty)))
                        .toList());
    }

    private static RestoreScope scope(String options) {
        return CommandLine.populateCommand(new RestoreScope(), options.isEmpty() ? new String[0] : options.split(" "));
    }

    private RestorePlan plan(long point, String options) {
        return RestorePlanner.plan(scope(options), point(point), METADATA, cluster);
    }

    @Test
    void shouldCapReplicasWithANoticeUnlessTheUserChoseThem() {
        RestorePlan plan = plan(1, "");

        assertThat(plan.topics()).map(topic -> topic.target().replicas()).containsExactly(1, 2, 2);
        assertThat(plan.notices()).singleElement().asString().contains("2 brokers", "mail, mail-dead");
        assertThat(plan.routes()).hasSize(1);
        assertThat(plan(1, "--replicas 2").notices()).isEmpty();
    }

    @Test
    void shouldRenameQueuesAndDeadLetterTopicsAndDropTheRoute() {
        RestorePlan plan = plan(1, "--topics mail* --rename mail=m --rename mail-dead=d --rename-queue audit=a");

        assertThat(plan.topics()).map(RestorePlan.Topic::name).containsExactly("m", "d");
        assertThat(plan.topics().get(0).queues())
                .map(queue -> queue.name() + ">" + queue.deadLetterTopic())
                .containsExactly("m>d", "a>");
        assertThat(plan.routes()).isEmpty();
        assertThat(plan.notices()).anyMatch(notice -> notice.startsWith("Route copy is not restored"));
        assertThat(plan.notices()).noneMatch(notice -> notice.startsWith("Queue m cannot list"));

        TargetCluster level3 = new TargetCluster("east", 3, 3, Map.of(), Map.of(), Map.of());
        assertThat(RestorePlanner.plan(scope("--topics mail* --rename mail=m"), point(1), METADATA, level3)
                        .notices())
                .anyMatch(notice -> notice.startsWith("Queue m cannot list"));
    }

    @Test
    void shouldRejectQueuesOfLevel5BeforeTheClusterHasIt() {
        TargetCluster finalized = new TargetCluster("west", 5, 3, Map.of(), Map.of(), Map.of());

        assertThatThrownBy(() -> RestorePlanner.plan(scope(""), point(1, 5), METADATA, cluster))
                .hasMessageContaining("need feature level 5, but the cluster is at level 4: mail.");
        assertThat(RestorePlanner.plan(scope("--topics logs"), point(1, 5), METADATA, cluster)
                        .topics())
                .hasSize(1);
        assertThat(RestorePlanner.plan(scope(""), point(1, 5), METADATA, finalized)
                        .topics())
                .hasSize(3);
    }

    @Test
    void shouldLeaveOutTheSettingsOfTieringThatAnOlderClusterWouldReject() {
        TargetCluster level3 = new TargetCluster("east", 3, 3, Map.of(), Map.of(), Map.of());
        RestoreScope untiered = scope("--topics logs --config tiered=false --config local_retention_ms=1h");

        assertThat(RestorePlanner.plan(untiered, point(1), METADATA, level3)
                        .topics()
                        .get(0)
                        .target()
                        .config())
                .isEmpty();
        assertThat(RestorePlanner.plan(untiered, point(1), METADATA, cluster)
                        .topics()
                        .get(0)
                        .target()
                        .config())
                .hasSize(2);
    }

    @Test
    void shouldContinueOnlyTopicsWithTheSameData() {
        List<RestorePlan.Topic> first = plan(4, "").topics();
        exists("logs", first.get(0).source(), false);
        exists("mail", first.get(1).source(), true);

        assertThat(plan(4, "").topics())
                .map(RestorePlan.Topic::action)
                .containsExactly(Action.NONE, Action.RESUME, Action.CREATE);
        assertThat(RestorePlanner.interruptedPoint(scope(""), "east", cluster)).hasValue(4);
        assertThat(RestorePlanner.interruptedPoint(scope(""), "west", cluster)).isEmpty();
        assertThat(RestorePlanner.interruptedPoint(scope("--topics logs"), "east", cluster))
                .isEmpty();
        assertThatThrownBy(() -> plan(5, "")).hasMessageContainingAll("never overwrites", "logs, mail", "point 4");
        assertThatThrownBy(() -> plan(4, "--topics mail --end-offset 0=7")).hasMessageContaining("never overwrites");
    }

    @Test
    void shouldTellARouteOfAnInterruptedRunFromAnotherWithItsName() {
        routes.put("copy", "logs");
        RestorePlan first = plan(1, "--replicas 1");
        assertThat(first.routes()).isEmpty();
        assertThat(first.notices()).singleElement().asString().contains("a route with that name exists");

        first.topics().forEach(topic -> exists(topic.name(), topic.source(), true));
        assertThat(plan(1, "").notices()).isEmpty();
        routes.put("copy", "other");
        assertThat(plan(1, "").notices()).singleElement().asString().contains("a route with that name exists");
        routes.clear();
        assertThat(plan(1, "").routes()).hasSize(1);
    }

    @Test
    void shouldRejectOrSkipExistingTopicsAndRejectExistingQueues() {
        exists("logs", "", false);
        assertThatThrownBy(() -> plan(1, "")).hasMessageContaining("these exist: logs.");
        assertThat(plan(1, "--skip-existing").topics())
                .map(RestorePlan.Topic::name)
                .containsExactly("mail", "mail-dead");

        queues.put("audit", "other");
        assertThatThrownBy(() -> plan(1, "--topics mail")).hasMessage("Queue audit already exists, on topic other.");
        assertThat(plan(1, "--topics mail --end-offset 0=7").topics().get(0).queues())
                .isEmpty();
    }

    @Test
    void shouldExcludeTopicsAndReplaceSettings() {
        RestorePlan plan = plan(1, "--exclude log*,mail-dead --config retention_ms=9");

        assertThat(plan.topics())
                .map(topic -> topic.name() + topic.target().config())
                .containsExactly("mail{retention_ms=9}");
        assertThat(plan.notices()).anyMatch(notice -> notice.contains("adopts its earlier letters"));
    }

    @Test
    void shouldLinkAQueueToLettersOfTheSamePointAndSayWhenItCannotAdoptThem() {
        exists("mail-dead", plan(1, "--topics mail-dead").topics().get(0).source(), false);
        assertThat(plan(1, "--topics mail").earlierTopics())
                .containsExactly(
                        Map.entry("id-mail-dead", topics.get("mail-dead").id()));
        assertThat(plan(2, "--topics mail").earlierTopics()).isEmpty();

        TargetCluster level3 = new TargetCluster("east", 3, 3, Map.of(), Map.of("mail", "mail"), Map.of());
        assertThat(RestorePlanner.plan(scope("--topics mail-dead"), point(1), METADATA, level3)
                        .notices())
                .singleElement()
                .asString()
                .startsWith("Queue mail cannot list or redrive the letters in mail-dead");
    }

    @Test
    void shouldNameTopicsThatAnotherRestoreLeftLoading() {
        exists("logs", plan(1, "").topics().get(0).source(), true);

        assertThat(plan(1, "--exclude logs").notices()).anyMatch(notice -> notice.matches(".*still loading.*: logs."));
    }

    @Test
    void shouldNameTheDenialsAndGrantsThatChangeWithTheName() {
        Acl denial = new Acl(
                ResourceType.TOPIC, "logs", PatternType.LITERAL, "User:bob", "*", Operation.READ, Permission.DENY);
        Acl wide =
                new Acl(ResourceType.TOPIC, "log", PatternType.PREFIXED, "User:*", "*", Operation.ALL, Permission.DENY);
        Acl grant = Acl.allow("eve", Operation.READ, Resource.topic("logs-old"));
        RestorePlan renamed = plan(1, "--topics logs --rename logs=logs-old");
        RestorePlan same = plan(1, "--topics logs");

        assertThat(new AccessChanges(List.of(), List.of(denial, grant), false).notices(renamed, METADATA))
                .satisfiesExactly(
                        lost -> assertThat(lost).contains("topic logs-old", denial.toString()),
                        gained -> assertThat(gained).contains("topic logs-old", grant.toString()));
        assertThat(new AccessChanges(List.of(denial), List.of(wide), false).notices(renamed, METADATA))
                .isEmpty();
        assertThat(new AccessChanges(List.of(denial), List.of(), false).notices(same, METADATA))
                .hasSize(1);
        assertThat(new AccessChanges(List.of(denial), List.of(), true).notices(same, METADATA))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "2000, max_message_size is 1000 instead of the backup's 2000 in logs.",
        "500, default max_message_size=500 is kept instead of 1000 in logs.",
        ", does not record the original cluster's topic defaults"
    })
    void shouldKeepOrNameTheOriginalClustersDefaults(String size, String notice) {
        Map<String, String> defaults = size == null ? Map.of() : Map.of("max_message_size", size);
        SettingsComparison settings = new SettingsComparison(
                scope(""),
                new BackupMetadata(METADATA.topics(), List.of(), Map.of(), BackupSecurity.NONE, defaults),
                cluster);
        Map<String, String> effective = new HashMap<>(Map.of("max_message_size", "1000"));

        RestorePlan.Topic logs =
                settings.withSourceDefaults(plan(1, "").topics().get(0), effective);
        effective.putAll(logs.target().config());
        settings.compare(logs, effective);

        assertThat(settings.notices()).singleElement().asString().contains(notice);
    }

    @ParameterizedTest
    @CsvSource({
        "--topics mai., No topic matches 'mai.'",
        "--exclude mai., --exclude: mai.",
        "--topics logs --rename mail=m, --rename: mail",
        "--rename mail=logs, Two topics would be restored as logs",
        "--rename mail=a/b, a/b",
        "--rename-queue audit=mail, Two queues would be restored as mail",
        "--rename-queue logs=l, --rename-queue: logs",
        "--replicas 3, expected: 1 to 2",
        "--end-offset 0=7, exactly one topic",
        "--topics logs --end-offset 1=7, partition 1",
        "--topics logs --end-offset 0=8, from 7 to 7"
    })
    void shouldRejectOptionsThatCannotBeApplied(String options, String message) {
        assertThatThrownBy(() -> plan(1, options)).hasMessageContaining(message);
    }
}
