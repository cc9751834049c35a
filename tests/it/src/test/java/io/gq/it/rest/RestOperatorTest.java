package io.gq.it.rest;

import static io.gq.it.rest.Api.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Deletions;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessage;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.DataFiles;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@SharedCluster
class RestOperatorTest {

    private static void produce(Api api, String topic, int records) {
        api.post(
                200,
                "/topics/" + topic + "/produce",
                Stream.generate(() -> "{'value':{'total':'250.50'}}")
                        .limit(records)
                        .collect(Collectors.joining(",", "{'items':[", "]}")));
    }

    @Test
    void shouldChangeOnlyTheObjectWithTheExpectedId(ClusterFixture cluster) {
        Api api = new Api(cluster.node(1));
        api.send(201, "PUT", "/topics/meant", "{'partitions':1}");
        api.send(201, "PUT", "/topics/meant-copy", "{'partitions':1}");
        api.send(201, "PUT", "/queues/meant", "{'topic':'meant'}");
        api.post(201, "/routes", "{'name':'meant','source':'meant','default_target':'meant-copy'}");
        api.send(200, "PUT", "/topics/meant/schedules/meant", "{'every_ms':86400000,'record':{'value':'v'}}");
        String other = "?expected_id=7d3c2a10-5b1e-4c6f-9a42-0e8f6b1d2c34";

        api.send(409, "PATCH", "/topics/meant" + other, "{'set':{'retention_ms':'1h'}}");
        api.send(409, "PATCH", "/topics/meant" + other, "{'partitions':2}");
        api.send(409, "PUT", "/topics/meant/replicas" + other, "{'count':1}");
        api.send(409, "PATCH", "/queues/meant" + other, "{'paused':true}");
        api.send(409, "PATCH", "/routes/meant" + other, "{'paused':true}");
        api.send(409, "PUT", "/routes/meant" + other, "{'default_target':'meant-copy'}");
        for (String path :
                List.of("/topics/meant/schedules/meant", "/routes/meant", "/queues/meant", "/topics/meant")) {
            String id = api.get(path)
                    .required(path.contains("schedules") ? "current_id" : "id")
                    .asText();
            api.send(409, "DELETE", path + other, "");
            api.send(204, "DELETE", path + "?expected_id=" + id, "");
        }
    }

    @Test
    void shouldNotChangeTheRecordsJobsOrGroupOfASuccessor(ClusterFixture cluster) {
        Api api = new Api(cluster.node(1));
        Supplier<List<String>> create = () -> {
            api.send(201, "PUT", "/queues/again", "{'jobs':true,'partitions':1}");
            api.post(201, "/queues/again/jobs", "{'id':'j','type':'t','delay_ms':86400000}");
            api.send(200, "PUT", "/topics/again/schedules/s", "{'every_ms':86400000,'job':{'type':'t'}}");
            JsonNode plan =
                    api.post(200, "/groups/again-readers/offsets", "{'dry_run':true,'topic':'again','to':'earliest'}");
            api.post(200, "/groups/again-readers/offsets", "{'approved':" + plan.get("plan") + "}");
            return Stream.of(
                            api.get("/queues/again/jobs/j").required("queue_id"),
                            api.get("/topics/again/schedules/s").required("current_id"),
                            api.get("/topics/again/schedules").requiredAt("/items/0/current_id"),
                            api.get("/groups/again-readers").required("current_id"))
                    .map(id -> "?expected_id=" + id.asText())
                    .toList();
        };
        List<String> old = create.get();
        api.send(204, "DELETE", "/topics/again", "");
        List<String> now = create.get();

        for (String action : List.of("cancel", "run-now")) {
            api.post(409, "/queues/again/jobs/j/" + action + old.get(0), "");
        }
        api.post(409, "/queues/again/discard" + old.get(0), "{'dry_run':true}");
        api.post(409, "/topics/again/schedules/s/pause" + old.get(1), "");
        api.send(409, "DELETE", "/topics/again/schedules/s" + old.get(1), "");
        api.send(409, "DELETE", "/topics/again/partitions/0/delayed/0" + old.get(2), "");
        api.post(409, "/topics/again/partitions/0/delayed/0/deliver" + old.get(2), "");
        api.send(409, "DELETE", "/groups/again-readers" + old.get(3), "");

        api.post(200, "/topics/again/schedules/s/pause" + now.get(1), "");
        api.post(204, "/topics/again/partitions/0/delayed/0/deliver" + now.get(2), "");
        api.post(204, "/queues/again/jobs/j/cancel" + now.get(0), "");
        api.send(204, "DELETE", "/groups/again-readers" + now.get(3), "");
        api.send(204, "DELETE", "/topics/again", "");
    }

    @Test
    void shouldDeleteRecordsOnlyAsPlannedAndNeverThoseThatAQueueNeeds(ClusterFixture cluster) {
        Api api = new Api(cluster.node(1));
        api.send(201, "PUT", "/topics/cut", "{'partitions':1}");
        produce(api, "cut", 10);
        JsonNode plan = api.post(200, "/topics/cut/truncate", "{'dry_run':true}");
        produce(api, "cut", 5);
        assertThat(api.post(200, "/topics/cut/truncate", "{'dry_run':true,'before_ms':1}")
                        .get("offsets")
                        .asInt())
                .isZero();

        assertThat(new Api(cluster.node(2))
                        .post(200, "/topics/cut/truncate", "{'approved':" + plan + "}")
                        .get("offsets")
                        .asInt())
                .isEqualTo(10);
        api.awaitValue("/topics/cut", "/records", 5);

        api.send(201, "PUT", "/queues/cut-work", "{'topic':'cut'}");
        produce(api, "cut", 2);
        assertThat(api.post(409, "/topics/cut/truncate", "{'dry_run':true}")
                        .get("detail")
                        .asText())
                .contains("A queue still needs");
        eventually(() -> {
            JsonNode readers = api.get("/topics/cut/readers");
            assertThat(readers.at("/readers/0/name").asText()).isEqualTo("cut-work");
            assertThat(readers.at("/retention_holds/0/kind").asText()).isEqualTo("queue");
        });
        assertThat(api.all("/topics?q=cut&dead_letter_topics=false&sort=-records&limit=1", "/name"))
                .containsExactly("cut");
    }

    @Test
    void shouldWriteNothingToACompactedTopicIfAKeyIsMissing(ClusterFixture cluster) {
        Api api = new Api(cluster.node(1));
        api.send(201, "PUT", "/topics/keyed", "{'partitions':2,'config':{'cleanup_policy':'compact'}}");

        JsonNode rejected =
                api.post(400, "/topics/keyed/produce", "{'items':[{'key':'a','partition':0},{'partition':1}]}");

        assertThat(rejected.get("name").asText()).isEqualTo("KEY_REQUIRED");
        assertThat(rejected.get("detail").asText()).startsWith("item 1: ");
        assertThat(api.post(201, "/topics/keyed/records", "{'key':'b','partition':0}")
                        .get("offset")
                        .asInt())
                .isZero();
    }

    @Test
    void shouldWriteNothingIfALeaderWouldRejectAHeader(ClusterFixture cluster) {
        Api api = new Api(cluster.node(1));
        api.send(201, "PUT", "/topics/headed", "{'partitions':2}");

        Map.of("gq-cron", "often", "gq-deliver-at", "9000000000000").forEach((name, value) -> {
            String invalid = "{'partition':1,'headers':[{'name':'" + name + "','value':'" + value + "'}]}";
            JsonNode rejected = api.post(
                    400, "/topics/headed/produce", "{'items':[{'partition':0},{'partition':1}," + invalid + "]}");

            assertThat(rejected.get("detail").asText())
                    .startsWith("item 2: ")
                    .contains(value)
                    .doesNotContain("record 1");
        });
        assertThat(api.post(201, "/topics/headed/records", "{'partition':0}")
                        .get("offset")
                        .asInt())
                .isZero();
    }

    @Test
    void shouldRejectAScheduleWithoutAKeyForACompactedTopic(ClusterFixture cluster) {
        Api api = new Api(cluster.node(1));
        api.send(201, "PUT", "/topics/ticks", "{'partitions':1,'config':{'cleanup_policy':'compact'}}");
        try (GqClient client = cluster.connect()) {
            ProducerRecord tick = ProducerRecord.ofText("ticks", "tick").every(Duration.ofDays(1));

            assertThatThrownBy(() -> client.schedules().put("tick", tick))
                    .isInstanceOfSatisfying(
                            GqException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.KEY_REQUIRED));
        }
    }

    @Test
    void shouldListTheRoutesAndQueuesThatWriteToATopic(ClusterFixture cluster) {
        Api api = new Api(cluster.node(1));
        List.of("fed-from", "fed").forEach(topic -> api.send(201, "PUT", "/topics/" + topic, "{'partitions':1}"));
        api.post(201, "/routes", "{'name':'feeder','source':'fed-from','default_target':'fed'}");
        api.send(201, "PUT", "/queues/fed-work", "{'topic':'fed-from','dead_letter_topic':'feeder-dead'}");

        assertThat(api.get("/topics/fed/readers").get("writers"))
                .containsExactly(Api.parse("{\"kind\":\"route\",\"name\":\"feeder\",\"dead_letters\":false}"));
        assertThat(api.get("/topics/feeder-dead/readers").get("writers"))
                .map(writer -> writer.get("name").asText() + " " + writer.get("dead_letters"))
                .containsExactly("fed-work true", "feeder true");
        assertThat(api.get("/topics/fed-from/readers").get("writers")).isEmpty();
        api.send(204, "DELETE", "/routes/feeder", "");
    }

    @Test
    void shouldReportACorruptReplicaThatCannotBeRebuilt(ClusterFixture cluster) {
        Topics topics = new Topics(cluster);
        topics.create("sole", 1, 1);
        topics.append("sole", 0, Topics.bytes("the only copy"));
        topics.writeSegments("sole");
        FixtureBroker holder = topics.leader("sole", 0);
        Path segment =
                DataFiles.segments(holder.dataDir(), topics.groupId("sole", 0)).get(0);
        DataFiles.flip(segment, DataFiles.indexOf(DataFiles.read(segment), Topics.bytes("only copy"), 0));
        Api api = new Api(topics.leader("sole", 0) == cluster.node(1) ? cluster.node(2) : cluster.node(1));
        try (GqClient client = cluster.connect()) {
            assertThat(client.admin().verify(new TopicPartition("sole", 0)).clean())
                    .isFalse();

            assertThat(api.get("/doctor").findValuesAsText("problem"))
                    .anyMatch(problem -> problem.matches("Corrupt replicas on broker .: sole-0."));
            eventually(
                    () -> assertThat(api.get("/cluster").at("/health/problems").findValuesAsText("kind"))
                            .contains("replica_corrupt"));
            eventually(
                    () -> assertThat(client.admin().describeCluster().healthy()).isFalse());

            topics.delete("sole");
            api.awaitValue("/cluster", "/health/status", "healthy");
        }
    }

    @Test
    void shouldNotApplyADeletionToARecreatedTopic(ClusterFixture cluster) {
        Api api = new Api(cluster.node(1));
        api.send(201, "PUT", "/topics/recut", "{'partitions':1}");
        produce(api, "recut", 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            Deletions deletions = client.admin().deletions();
            Deletions.Plan stale = deletions.plan(new TopicPartition("recut", 0), OptionalLong.empty());
            JsonNode staleJson = api.post(200, "/topics/recut/truncate", "{'dry_run':true}");
            api.send(204, "DELETE", "/topics/recut", "");
            api.send(201, "PUT", "/topics/recut", "{'partitions':1}");
            produce(api, "recut", 5);

            assertThatThrownBy(() -> deletions.delete(stale)).isInstanceOf(BrokerException.class);
            api.post(409, "/topics/recut/truncate", "{'approved':" + staleJson + "}");
            deletions.delete(deletions.plan(new TopicPartition("recut", 0), OptionalLong.of(1)));
            api.awaitValue("/topics/recut", "/records", 4);
        }
    }

    @Test
    void shouldTryCreateAndAlterARoute(ClusterFixture cluster) {
        Api api = new Api(cluster.node(2));
        List.of("sorted", "sorted-big").forEach(topic -> api.send(201, "PUT", "/topics/" + topic, "{'partitions':1}"));
        produce(api, "sorted", 3);
        String route =
                "{'name':'sorter','source':'sorted','from_beginning':true,'rules':[{'condition':'json:/total >= 100 or key = eu-*','target':'sorted-big'}]";

        JsonNode tried = api.post(200, "/routes", route + ",'dry_run':true,'sample':2}");
        assertThat(tried.get("records")).hasSize(2);
        assertThat(tried.at("/records/0/mismatches/0").asText()).contains("not a number", "key is missing");
        assertThat(tried.at("/warnings/0").asText()).contains("not a wildcard");
        api.send(404, "GET", "/routes/sorter", "");

        api.post(201, "/routes", route + "}");
        api.post(409, "/routes", route + "}");
        api.send(400, "PUT", "/routes/sorter", "{'source':'other','default_target':'sorted-big'}");
        api.send(200, "PUT", "/routes/sorter", "{'default_target':'sorted-big'}");
        produce(api, "sorted", 4);
        api.awaitValue("/topics/sorted-big", "/records", 4);
        assertThat(api.get("/topics/sorted/readers").at("/readers/0/kind").asText())
                .isEqualTo("route");
        api.send(204, "DELETE", "/routes/sorter", "");
    }

    @Test
    void shouldListProducersButNotBrokersAmongTheConnections(ClusterFixture cluster) {
        new Topics(cluster).create("connected", 1, 3);
        Api api = new Api(cluster.node(1));
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("connected", "hello"));

            api.awaitValue("/connections?topic=connected", "/items/0/protocol", "grpc");
            assertThat(client.admin().activity().connections().connections())
                    .filteredOn(open -> open.producesTo().contains("connected"))
                    .hasSize(1);
            assertThat(api.all("/connections?limit=1", "/protocol")).contains("grpc", "http");
        }
        api.awaitValue("/connections?topic=connected", "/total", 0);
    }

    @Test
    void shouldRunTheDoctorAndVerifyAndRejectNeedlessRepairs(ClusterFixture cluster) {
        new Topics(cluster).create("examined", 2, 3);
        Api api = new Api(cluster.node(1));
        produce(api, "examined", 10);

        eventually(() -> assertThat(api.get("/doctor").get("checks"))
                .filteredOn(check -> check.get("check").asText().matches("addresses|quorum|clocks|versions"))
                .map(check -> check.get("status").asText())
                .containsExactly("ok", "ok", "ok", "ok"));
        String operation = "/operations/"
                + api.post(202, "/verify", "{'topics':['examined']}").get("id").asText();
        api.awaitValue(operation, "/state", "completed");
        assertThat(api.get(operation).get("done").asInt()).isEqualTo(2);
        assertThat(api.post(409, "/topics/examined/partitions/0/recover", "{'dry_run':true}")
                        .get("name")
                        .asText())
                .isEqualTo("NOTHING_TO_RECOVER");
        assertThat(api.post(200, "/finalize-upgrade", "{'dry_run':true}")
                        .get("feature_level")
                        .asInt())
                .isEqualTo(Feature.LEVEL_KNOWN);
    }

    @Test
    void shouldListAndResolveHalfMessages(ClusterFixture cluster) {
        new Topics(cluster).create("undecided", 3, 3);
        Api api = new Api(cluster.node(2));
        try (GqClient client = cluster.connect();
                HalfMessageProducer producer = client.halfMessages()
                        .producer("undecided", "shop", message -> Decision.UNKNOWN)
                        .build()) {
            List<HalfMessage> prepared = IntStream.range(0, 7)
                    .mapToObj(i -> producer.prepare(ProducerRecord.ofText("undecided", "order " + i)))
                    .toList();
            assertThat(api.all("/topics/undecided/half-messages?limit=2&group=shop", "/value/data"))
                    .hasSize(7)
                    .doesNotHaveDuplicates()
                    .contains("order 6");
            assertThat(api.get("/topics/undecided/half-messages?state=dead").get("items"))
                    .isEmpty();

            resolve(api, 204, prepared.get(0), "commit");
            resolve(api, 204, prepared.get(1), "rollback");
            resolve(api, 204, prepared.get(2), "recheck");
            resolve(api, 409, prepared.get(1), "commit");
            api.post(404, "/topics/undecided/partitions/0/half-messages/rollback", "{'group':'shop','id':'mistyped'}");

            assertThat(api.get("/topics/undecided/half-messages").get("items")).hasSize(5);
            api.awaitValue("/topics/undecided/records", "/items/0/value/data", "order 0");
        }
    }

    private static void resolve(Api api, int status, HalfMessage message, String action) {
        api.post(
                status,
                "/topics/undecided/partitions/" + message.topicPartition().partition() + "/half-messages/" + action,
                "{'group':'shop','id':'" + message.id() + "'}");
    }
}
