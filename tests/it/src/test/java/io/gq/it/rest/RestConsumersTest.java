package io.gq.it.rest;

import static io.gq.it.rest.Api.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@SharedCluster
class RestConsumersTest {

    /** A consumer that sends each request to another broker. */
    private static final class Member {
        private final ClusterFixture cluster;
        private final String group;
        private final String fields;
        private final String name;
        private String cursor = "";
        private int requests;

        Member(ClusterFixture cluster, String group, String name, String fields) {
            this.cluster = cluster;
            this.group = group;
            this.name = name;
            this.fields = fields;
        }

        JsonNode send(String action, String more) {
            return new Api(cluster.node(1 + requests++ % 3))
                    .post(
                            200,
                            "/groups/" + group + "/" + action,
                            "{'member':'" + name + "'" + more + (cursor.isEmpty() ? "" : ",'cursor':'" + cursor + "'")
                                    + "}");
        }

        JsonNode poll() {
            JsonNode response = send("poll", "," + fields);
            cursor = response.get("cursor").asText();
            return response;
        }
    }

    private static List<String> values(JsonNode response) {
        return response.get("items")
                .valueStream()
                .map(item -> item.at("/value/data").asText())
                .toList();
    }

    private static List<String> produce(Api api, String topic, int from, int to) {
        List<String> values =
                IntStream.range(from, to).mapToObj(Integer::toString).toList();
        JsonNode written = api.post(
                200,
                "/topics/" + topic + "/produce",
                values.stream()
                        .map(value -> "{'key':'" + value + "','value':'" + value + "'}")
                        .collect(Collectors.joining(",", "{'items':[", "]}")));
        assertThat(written.get("written").asInt()).isEqualTo(to - from);
        return values;
    }

    @Test
    void shouldDeliverEachRecordOnceWhileMembersJoinAndLeave(ClusterFixture cluster) {
        new Topics(cluster).create("polled", 4, 3);
        Api api = new Api(cluster.node(1));
        List<String> written = new ArrayList<>(produce(api, "polled", 0, 1_000));
        Member first = new Member(cluster, "pollers", "a", "'topics':['polled'],'max':30");
        Member second = new Member(cluster, "pollers", "b", "'topics':['polled'],'max':30");

        List<String> read = new ArrayList<>(values(first.poll()));
        eventually(() -> {
            JsonNode joined = second.poll();
            read.addAll(values(joined));
            read.addAll(values(first.poll()));
            assertThat(joined.get("partitions").asInt()).isEqualTo(2);
        });
        assertThat(second.send("leave", "").get("committed").asBoolean()).isTrue();
        written.addAll(produce(api, "polled", 1_000, 1_200));
        eventually(() -> {
            read.addAll(values(first.poll()));
            assertThat(read).hasSizeGreaterThanOrEqualTo(written.size());
        });

        assertThat(read).containsExactlyInAnyOrderElementsOf(written);
        first.send("leave", "");
        api.awaitValue("/groups/pollers", "/lag", 0);
    }

    @Test
    void shouldRedeliverWhatWasNotCommitted(ClusterFixture cluster) {
        new Topics(cluster).create("repolled", 1, 3);
        Api api = new Api(cluster.node(1));
        produce(api, "repolled", 0, 6);
        Member slow = new Member(
                cluster, "repollers", "slow", "'topics':['repolled'],'max':2,'wait_ms':30000,'session_ms':3000");

        assertThat(values(slow.poll())).containsExactly("0", "1");
        String retried = slow.cursor;
        assertThat(values(slow.poll())).containsExactly("2", "3");
        slow.cursor = retried;
        assertThat(values(slow.poll())).as("after a lost response").containsExactly("2", "3");

        Member other = new Member(cluster, "repollers", "other", "'topics':['repolled'],'wait_ms':30000");
        assertThat(values(other.poll())).as("after the session expired").containsExactly("2", "3", "4", "5");
        other.send("leave", "");
        JsonNode late = slow.send("poll", ",'topics':['repolled']");
        assertThat(late.get("committed").asBoolean()).isFalse();
        assertThat(api.get("/groups/repollers").at("/offsets/0/committed").asInt())
                .isEqualTo(6);
        api.post(400, "/groups/repollers/poll", "{'member':'third','topics':['repolled'],'cursor':'" + retried + "'}");
        api.post(400, "/groups/repollers/poll", "{'member':'third','topics':['repolled'],'cursor':'bnVsbA'}");
    }

    @Test
    void shouldStartAtTheEndAndSkipAbortedRecords(ClusterFixture cluster) {
        new Topics(cluster).create("tailed", 1, 3);
        Api api = new Api(cluster.node(1));
        produce(api, "tailed", 0, 3);
        Member member = new Member(cluster, "tailers", "m", "'topics':['tailed'],'start':'latest','wait_ms':1000");
        assertThat(values(member.poll())).isEmpty();

        try (GqClient client = GqClient.connect(cluster.bootstrap());
                TransactionalProducer producer = client.producer().buildTransactional("tailed")) {
            producer.begin();
            producer.send(ProducerRecord.ofText("tailed", "aborted")).join();
            produce(api, "tailed", 3, 4);
            assertThat(values(member.poll())).isEmpty();
            producer.abort();
        }

        eventually(() -> assertThat(values(member.poll())).containsExactly("3"));
        member.send("leave", "");
    }
}
