package io.gq.core.definitions;

import static io.gq.core.definitions.Documents.entry;
import static io.gq.core.definitions.Documents.map;
import static io.gq.core.definitions.Documents.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.core.definitions.ClusterAccess.Caller;
import io.gq.core.definitions.ClusterAccess.Topic;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.User;
import io.gq.core.security.UserDescription;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Planning, applying and exporting, which must agree with each other. */
class PlannerTest {

    private final FakeCluster cluster = new FakeCluster();

    private static Map<String, Object> shop() {
        return map(
                "topics",
                List.of(
                        entry("name=big replicas=2"),
                        entry("name=mail partitions=6"),
                        entry("name=orders partitions=3", "config", entry("retention_ms=30d"))),
                "queues",
                List.of(
                        entry("name=mail jobs=true max_attempts=9 rate=5/s"),
                        entry("name=pack topic=orders paused=true", "retries", List.of("1s", "1m"))),
                "routes",
                List.of(entry(
                        "name=split source=orders", "rules", List.of(map("condition", "key = a", "target", "big")))),
                "schedules",
                List.of(
                        entry(
                                "topic=mail name=digest cron=@daily zone=Europe/Berlin job_type=digest skip_if_open=true"),
                        entry(
                                "topic=orders name=tick every=90s key=no value_base64=AP8= partition=2 paused=true",
                                "headers",
                                List.of(entry("name=trace value=010")))),
                "acls",
                List.of(
                        entry("principal=User:shop operation=DESCRIBE_CONFIGS resource_type=cluster"),
                        entry(
                                "principal=User:* permission=deny operation=all resource_type=topic name=x pattern=prefixed")));
    }

    private Plan plan(Map<String, Object> document, boolean prune) {
        return Planner.plan(cluster, read(document), prune).join();
    }

    /** Returns the calls that changed the cluster. */
    private List<String> apply(Map<String, Object> document, boolean prune) {
        cluster.changes.clear();
        assertThat(plan(document, prune).apply(cluster, change -> {}).join().error())
                .isNull();
        return List.copyOf(cluster.changes);
    }

    private static Map<String, Object> export(FakeCluster source, boolean partial) {
        return DocumentWriter.write(Export.of(source, partial, "--partial").join());
    }

    private static Map<String, Object> only(String section, Map<String, Object> entry) {
        return map(section, List.of(entry));
    }

    @Test
    void shouldKnowTheDefaultSettingsWhileTooFewBrokersAreUpForANewTopic() {
        apply(shop(), false);
        Object defaults = export(cluster, false).get("topic_defaults");
        cluster.brokersUp = 2;

        assertThat(export(cluster, false)).containsEntry("topic_defaults", defaults);
        assertThat(apply(export(cluster, false), true)).isEmpty();
        Plan plan = plan(only("topics", entry("name=orders")), false);
        assertThat(plan.warnings()).isEmpty();
        assertThat(plan.changes()).extracting(Change::dataLoss).containsExactly("records older than 7d are deleted");
    }

    @Test
    void shouldNameTheRealTopicIfItsNewSettingsAreRejected() {
        apply(shop(), false);

        assertThatThrownBy(() -> plan(only("topics", entry("name=orders", "config", entry("colour=red"))), false))
                .hasMessageContaining("'orders'")
                .hasMessageNotContaining("gq-defaults");
    }

    @Test
    void shouldRejectAScheduleWithoutAKeyForACompactedTopic() {
        Map<String, Object> document = map(
                "topics",
                List.of(entry("name=prices", "config", entry("cleanup_policy=compact"))),
                "schedules",
                List.of(entry("topic=prices name=tick every=1h")));

        assertThatThrownBy(() -> plan(document, false)).hasMessageContaining("needs a key");
    }

    @Test
    void shouldCreateEverythingAfterWhatItNeedsAndThenChangeNothing() {
        assertThat(apply(shop(), false))
                .containsExactly(
                        "create 2 ACLs from DENY",
                        "create topic big {}",
                        "create topic mail {deduplication_enabled=true, deduplication_window_ms=86400000}",
                        "create topic orders {retention_ms=2592000000}",
                        "create queue mail from the beginning",
                        "create queue pack from the beginning",
                        "pause queue pack true",
                        "create route split",
                        "put schedule mail/digest",
                        "put schedule orders/tick",
                        "pause schedule tick true");
        assertThat(apply(shop(), true)).isEmpty();
        assertThat(plan(shop(), true).unchanged()).isEqualTo(10);
    }

    @Test
    void shouldExportWithoutNoiseWhatRecreatesTheSameCluster() {
        apply(shop(), false);
        Map<String, Object> exported = export(cluster, false);
        FakeCluster copy = new FakeCluster();
        Planner.plan(copy, read(exported), false)
                .join()
                .apply(copy, change -> {})
                .join();

        assertThat(apply(exported, true)).isEmpty();
        assertThat(export(copy, false)).isEqualTo(exported);
        assertThat(copy.schedules).isEqualTo(cluster.schedules);
        assertThat(exported.get("topics").toString())
                .isEqualTo("[{name=big, partitions=1, replicas=2}, {name=mail, partitions=6},"
                        + " {name=orders, partitions=3, config={retention_ms=30d}}]");
        assertThat(exported.get("queues").toString())
                .isEqualTo("[{name=mail, jobs=true, max_attempts=9, rate=5/s},"
                        + " {name=pack, topic=orders, retries=[1s, 1m], paused=true}]");
    }

    @Test
    void shouldKeepTheSettingsOfTopicsInAClusterWithOtherDefaults() {
        apply(shop(), false);
        FakeCluster other = new FakeCluster();
        other.defaults.put("retention_ms", "3600000");

        Planner.plan(other, read(export(cluster, false)), false)
                .join()
                .apply(other, change -> {})
                .join();

        assertThat(other.changes).contains("create topic big {retention_ms=604800000}");
        assertThat(List.of("big", "mail", "orders"))
                .allSatisfy(name -> assertThat(other.topics.get(name)).isEqualTo(cluster.topics.get(name)));
    }

    @Test
    void shouldExportADeadLetterTopicThatWasChangedOrIsRead() {
        apply(shop(), false);
        apply(only("topics", entry("name=mail-dead", "config", entry("retention_ms=-1"))), false);
        apply(only("queues", entry("name=audit topic=pack-dead")), false);

        assertThat(export(cluster, false).get("topics").toString())
                .contains("mail-dead", "pack-dead")
                .doesNotContain("split-dead", "audit-dead");
    }

    @Test
    void shouldResetOmittedSettingsButKeepPartitionsAndPauses() {
        apply(shop(), false);

        assertThat(apply(
                        map(
                                "topics", List.of(entry("name=orders"), entry("name=mail")),
                                "queues", List.of(entry("name=pack topic=orders")),
                                "schedules", List.of(entry("topic=orders name=tick every=90s key=no"))),
                        false))
                .containsExactly(
                        "alter topic orders {} [retention_ms]", "alter queue pack", "put schedule orders/tick");
        assertThat(cluster.queues.get("pack").paused()).isTrue();
        assertThat(cluster.schedules.get("orders/tick").paused()).isTrue();
    }

    @Test
    void shouldPauseWithoutSavingAndGrowATopic() {
        apply(shop(), false);

        assertThat(apply(
                        map(
                                "topics", List.of(entry("name=big partitions=2")),
                                "routes", List.of(entry("name=split source=orders default_target=big paused=true")),
                                "schedules",
                                        List.of(entry(
                                                "topic=mail name=digest cron=@daily zone=Europe/Berlin job_type=digest"
                                                        + " skip_if_open=true paused=true"))),
                        false))
                .containsExactly(
                        "add partitions big",
                        "alter route split",
                        "pause route split true",
                        "pause schedule digest true");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            orders | retention_ms=1d                              | records older than 1d are deleted
            orders | retention_ms=30d retention_bytes=1GB         | records beyond 1GB per partition are deleted
            orders | cleanup_policy=compact retention_ms=1s       | all but the latest record of each key are deleted
            mail   | deduplication_window_ms=1h                   | the status of jobs that have ended is deleted after 1h
            orders | retention_ms=-1                              | ''
            """)
    void shouldMarkAChangeThatDestroysData(String topic, String settings, String loss) {
        apply(shop(), false);

        assertThat(plan(only("topics", entry("name=" + topic, "config", entry(settings))), false)
                        .changes())
                .singleElement()
                .satisfies(change -> assertThat(change.dataLoss()).isEqualTo(loss))
                .satisfies(change -> assertThat(change.destructive()).isEqualTo(!loss.isEmpty()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            topics    | name=orders partitions=2                      | line 3: topic orders: partitions cannot change from 3 to 2
            topics    | name=mail partitions=7                        | because queue mail holds jobs
            topics    | name=big replicas=3                           | gq-admin set-replicas
            queues    | name=pack topic=big                           | topic cannot change from orders to big
            queues    | name=pack topic=orders by_key=true            | by_key cannot change
            queues    | name=mail                                     | jobs cannot change
            queues    | name=new                                      | Topic new does not exist
            queues    | name=big jobs=true                            | exists without deduplication
            routes    | name=split source=mail default_target=big     | source cannot change from orders to mail
            routes    | name=back source=big default_target=orders    | in a cycle
            routes    | name=other source=big default_target=nowhere  | Topic nowhere does not exist
            schedules | topic=nowhere name=s every=1s                 | Topic nowhere does not exist
            schedules | topic=orders name=s every=1s partition=3      | (expected: 0 to 2)
            """)
    void shouldRejectAnImpossibleChange(String section, String fields, String message) {
        apply(shop(), false);

        assertThatThrownBy(() -> plan(only(section, entry(fields)), false)).hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            big       | durability=replicated       | durability cannot change from fsync to replicated
            mail      | deduplication_enabled=false | needs deduplication_enabled
            pack-dead | cleanup_policy=compact      | stores the dead letters of queue pack
            big       | retenton_ms=1d              | line 3: topic big: unknown topic setting
            new       | retenton_ms=1d              | line 3: topic new: unknown topic setting
            """)
    void shouldRejectImpossibleSettings(String topic, String settings, String message) {
        apply(shop(), false);

        assertThatThrownBy(() -> plan(only("topics", entry("name=" + topic, "config", entry(settings))), false))
                .hasMessageContaining(message)
                .hasMessageEndingWith("Nothing was changed.");
    }

    @Test
    void shouldPruneOnlyWhenAskedAndOnlyTheSectionsThatArePresent() {
        apply(shop(), false);
        Map<String, Object> none = map();
        List.of("topics", "queues", "routes", "schedules", "acls").forEach(section -> none.put(section, List.of()));

        assertThat(apply(none, false)).isEmpty();
        assertThat(apply(map(), true)).isEmpty();
        assertThatThrownBy(() -> plan(map("topics", List.of()), true))
                .hasMessageContaining("topic big: It cannot be pruned, because route split uses it")
                .hasMessageContaining("topic mail: It cannot be pruned, because schedule mail/digest uses it");
        assertThat(apply(map("routes", List.of()), true)).containsExactly("delete route split");
        assertThat(apply(none, true))
                .startsWith("delete queue mail", "delete queue pack", "delete schedule digest", "delete schedule tick")
                .endsWith("delete topic split-dead", "delete 2 ACLs from ALLOW");
        assertThat(cluster.topics).isEmpty();
    }

    @Test
    void shouldLeaveTheQueuesOfShareGroupsAndLoadingTopicsAlone() {
        apply(map("topics", List.of(entry("name=t")), "queues", List.of(entry("name=share.g.t topic=t"))), false);
        cluster.topics.put("mirrored", new Topic("mirrored", 1, 3, cluster.defaults, true));
        Map<String, Object> document = map("topics", List.of(entry("name=t")), "queues", List.of());

        assertThat(apply(document, true)).isEmpty();
        assertThat(plan(document, true).warnings()).singleElement().asString().contains("mirrored is not pruned");
        assertThat(export(cluster, false).toString())
                .contains("still being loaded")
                .doesNotContain("share.g.t");
        assertThatThrownBy(() -> plan(only("topics", entry("name=mirrored partitions=2")), false))
                .hasMessageContaining("cannot change while it is being restored");
    }

    @Test
    void shouldSayWhatWasAppliedDeleteNothingAndFinishInASecondRun() {
        apply(only("topics", entry("name=old")), false);
        cluster.failing.put("create route split", ErrorCode.TIMEOUT);
        Plan plan = plan(shop(), true);

        Plan.Outcome outcome = plan.apply(cluster, change -> {}).join();

        assertThat(outcome.applied()).last().hasToString("create queue pack");
        assertThat(plan.explain(outcome, outcome.error()))
                .hasMessageStartingWith(
                        "Applied 7 of 11 changes, and then failed to create route split: It fails. Fix");
        assertThat(cluster.topics).containsKey("old");
        cluster.failing.clear();
        assertThat(apply(shop(), true))
                .startsWith("create route split")
                .endsWith("delete topic old")
                .hasSize(5);
    }

    @Test
    void shouldNeitherExportSilentlyNorPruneForACallerWhoMaySeeOnlyAPart() {
        apply(shop(), false);
        cluster.caller = new Caller("user:shop", SecurityMode.ENFORCED);
        List.of("users", "acls", "schedules mail", "preview")
                .forEach(call -> cluster.failing.put(call, ErrorCode.UNAUTHORIZED));

        assertThatThrownBy(() -> export(cluster, false)).hasMessageContaining("use --partial");
        assertThatThrownBy(() -> plan(map(), true)).hasMessageContaining("Only a superuser may prune");
        assertThatThrownBy(() -> plan(shop(), false)).hasMessageContaining("Cannot read the schedules of topic mail");
        Map<String, Object> partial = export(cluster, true);
        assertThat(partial).containsEntry("partial", true).doesNotContainKey("acls");
        assertThat(partial.get("warnings").toString())
                .contains("ACLs are not included", "may not read are not included: mail.");
        assertThat(apply(partial, false)).isEmpty();
        assertThat(plan(only("topics", entry("name=orders")), false).warnings()).hasSize(1);

        cluster.failing.clear();
        cluster.users.add(new UserDescription(User.superuser("shop"), "", Map.of()));
        assertThat(export(cluster, true)).doesNotContainKey("partial");
        assertThatThrownBy(() -> plan(partial, true)).hasMessageContaining("a partial export");
    }

    @Test
    void shouldTreatATenantsAdministratorAsPartialInEveryMode() {
        cluster.caller = new Caller("user:shop.admin", SecurityMode.OPEN);
        cluster.users.add(new UserDescription(User.named("shop.admin"), "shop", Map.of()));

        assertThat(export(cluster, true)).containsEntry("partial", true);
    }

    private List<String> applyTick(String fields) {
        return apply(only("schedules", entry("topic=orders name=tick " + fields)), false);
    }

    private Instant startOfTick() {
        return Instant.ofEpochMilli(
                Objects.requireNonNull(cluster.schedules.get("orders/tick")).startMs());
    }

    @Test
    void shouldKeepThePhaseOfAPastStartWithoutFiringImmediately() {
        apply(only("topics", entry("name=orders")), false);

        applyTick("every=1d start=2020-06-01T05:00:00+02:00");
        assertThat(startOfTick()).isEqualTo("2027-01-11T03:00:00Z");

        cluster.now = Instant.parse("2027-03-01T03:00:00Z");
        assertThat(applyTick("every=1d start=2020-06-01T03:00:00Z")).isEmpty();
        assertThat(applyTick("every=1d value=changed")).hasSize(1);
        assertThat(startOfTick()).isEqualTo("2027-03-02T03:00:00Z");

        applyTick("cron=@daily start=2020-06-01T03:00:00Z");
        assertThat(startOfTick()).isEqualTo(Instant.EPOCH);
        assertThat(applyTick("cron=@daily start=2020-06-01T03:00:00Z")).isEmpty();
    }

    @Test
    void shouldChangeAFutureStartOnlyWithTheTiming() {
        apply(only("topics", entry("name=orders")), false);
        applyTick("every=1d start=2027-06-01T03:00:00Z");

        assertThat(export(cluster, false).toString()).contains("start=2027-06-01T03:00:00Z");
        assertThat(applyTick("every=1d")).isEmpty();
        assertThat(applyTick("every=1d start=2027-05-01T03:00:00Z")).hasSize(1);
        assertThat(startOfTick()).isEqualTo("2027-05-01T03:00:00Z");
        applyTick("every=2d");
        assertThat(startOfTick()).isEqualTo(Instant.EPOCH);
        assertThatThrownBy(() -> applyTick("every=1d start=2027-05-01")).hasMessageContaining("a time with its zone");
        assertThatThrownBy(() -> applyTick("every=1d start=1969-05-01T03:00:00Z"))
                .hasMessageContaining("after 1970");
    }

    @Test
    void shouldNotSaveAStartThatPassedAfterThePlanWasMade() {
        apply(only("topics", entry("name=orders")), false);
        Plan plan = plan(only("schedules", entry("topic=orders name=tick every=1h start=2027-01-10T12:01:00Z")), false);

        cluster.now = Instant.parse("2027-01-10T12:02:00Z");
        plan.apply(cluster, change -> {}).join();

        assertThat(startOfTick()).isEqualTo("2027-01-10T13:01:00Z");
    }

    @Test
    void shouldWarnOfATopicThatCannotBeSearchedForUnnamedSchedules() {
        apply(shop(), false);
        cluster.failing.put("unnamed schedules big", ErrorCode.LEADER_NOT_AVAILABLE);

        assertThat(export(cluster, false).toString()).contains("these topics may have some: big.");
    }

    @Test
    void shouldFailAnExportThatCannotReadEverySchedule() {
        apply(shop(), false);
        cluster.failing.put("schedules orders", ErrorCode.LEADER_NOT_AVAILABLE);

        assertThatThrownBy(() -> export(cluster, true))
                .hasMessageContaining("Cannot read the schedules of topic orders");
        assertThat(apply(only("topics", entry("name=unrelated")), false)).hasSize(1);
    }

    @Test
    void shouldApplyTenThousandDefinitionsOfAKind() {
        Map<String, Object> document = map(
                "topics",
                IntStream.range(0, 10_000).mapToObj(i -> entry("name=t" + i)).toList(),
                "acls",
                IntStream.range(0, 10_000)
                        .mapToObj(i -> entry("principal=User:u operation=read resource_type=topic name=t" + i))
                        .toList());

        assertThat(apply(document, false)).hasSize(10_010);
        assertThat(plan(export(cluster, false), true).unchanged()).isEqualTo(20_000);
    }
}
