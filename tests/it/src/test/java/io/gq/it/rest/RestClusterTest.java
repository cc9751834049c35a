package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.util.Base64;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("cluster")
@Timeout(120)
@SharedCluster
class RestClusterTest {

    private static final String RECORDS = "/topics/logs/records";

    private Api api;

    @BeforeEach
    void connect(ClusterFixture cluster) {
        api = new Api(cluster.node(1));
        api.awaitValue("/topics", "/total", 0);
    }

    @Test
    void shouldPageSearchAndTailRecordsThatOtherBrokersStore(ClusterFixture cluster) {
        api.send(201, "PUT", "/topics/logs", "{'partitions':3,'replicas':1}");
        long startMs = System.currentTimeMillis();
        List<String> keys = IntStream.range(0, 600).mapToObj(i -> "k" + i).toList();
        Random random = new Random(1);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                Producer producer = client.producer().build()) {
            IntStream.range(0, keys.size())
                    .mapToObj(i -> {
                        byte[] noise = new byte[i % 40 == 7 ? 500_000 : 3];
                        random.nextBytes(noise);
                        return producer.send(ProducerRecord.ofText(
                                        "logs", keys.get(i), Base64.getEncoder().encodeToString(noise) + " Value " + i)
                                .at(startMs + i)
                                .toPartition(i % 3));
                    })
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        assertThat(api.all(RECORDS + "?order=oldest&limit=77", "/key/data")).isEqualTo(keys);
        List<String> newest = api.all(RECORDS + "?limit=277", "/key/data");
        Collections.reverse(newest);
        assertThat(newest).isEqualTo(keys);
        assertThat(api.all(RECORDS + "?q=value+447", "/value/truncated")).containsExactly("true");
        assertThat(api.all(RECORDS + "?key=k5", "/offset")).containsExactly("1");
        assertThat(api.all(RECORDS + "?timestamp_ms=" + (startMs + 598), "/key/data"))
                .containsExactly("k598", "k599");
        assertThat(api.all(RECORDS + "?partition=1&offset=1&order=newest", "/key/data"))
                .containsExactly("k4", "k1");
        assertThat(api.get("/topics/logs/partitions/1/records/2")
                        .at("/value/data")
                        .asText())
                .endsWith("Value 7");
        api.send(404, "GET", "/topics/logs/partitions/1/records/200", "");
        api.send(400, "GET", RECORDS + "?after=1.2", "");

        String tail = api.get(RECORDS + "?limit=1").get("tail").asText();
        api.post(201, RECORDS, "{'value':'missed','headers':[{'name':'h','value_base64':'/w=='}]}");
        try (Stream<String> lines = api.events("?topic=logs", tail)) {
            Iterator<String> values = lines.filter(line -> line.startsWith("data: {\"items\":[{"))
                    .map(line -> Api.parse(line.substring(6))
                            .at("/items/0/value/data")
                            .asText())
                    .iterator();
            assertThat(values.next()).isEqualTo("missed");
            api.post(201, RECORDS, "{'value':'live'}");
            assertThat(values.next()).isEqualTo("live");
        }
    }

    @Test
    void shouldApplyAndUndoAnOffsetReset() {
        api.send(201, "PUT", "/topics/logs", "{'partitions':1}");
        IntStream.range(0, 3).forEach(i -> api.post(201, RECORDS, "{'value':'x'}"));
        String offsets = "/groups/rest%20group/offsets";
        JsonNode create = api.post(200, offsets, "{'dry_run':true,'topic':'logs','to':'earliest'}")
                .get("plan");
        Api.eventually(() -> api.post(200, offsets, "{'approved':" + create + "}"));
        JsonNode shift = api.post(200, offsets, "{'dry_run':true,'to':'shift','value':2}")
                .get("plan");
        assertThat(api.all("/groups?q=rest+g", "/lag")).containsExactly("3");

        JsonNode undo = api.post(200, offsets, "{'approved':" + shift + "}").get("undo");
        JsonNode group = api.get("/groups/rest%20group");
        assertThat(group.get("lag").asInt()).isEqualTo(1);
        assertThat(group.get("lag_ms").asLong()).isPositive();
        api.post(409, offsets, "{'approved':" + shift + "}");
        api.post(200, offsets, "{'approved':" + undo + "}");
        assertThat(api.all("/groups?q=rest+g", "/lag")).containsExactly("3");
        api.send(204, "DELETE", "/groups/rest%20group", "");
        api.send(404, "GET", "/groups/rest%20group", "");
    }

    @Test
    void shouldAdministerTopicsLeadersAndSettings() {
        api.send(200, "PUT", "/topics/a", "{'dry_run':true}");
        api.send(201, "PUT", "/topics/a", "{'partitions':1,'config':{'segment_bytes':'32MB'}}");
        api.send(200, "PUT", "/topics/a", "{'partitions':1,'config':{'segment_bytes':'32MB'}}");
        api.send(409, "PUT", "/topics/a", "{'partitions':2}");
        api.send(201, "PUT", "/topics/b", "{'partitions':1,'config':{'cleanup_policy':'compact'}}");
        assertThat(api.get("/topics/a").has("add_partitions_warning")).isFalse();
        assertThat(api.send(200, "PATCH", "/topics/b", "{'partitions':2}")
                        .get("add_partitions_warning")
                        .asText())
                .contains("is compacted");
        api.send(400, "PATCH", "/topics/b", "{'set':{'colour':'red'}}");
        assertThat(api.all("/topics?sort=-name&limit=1", "/name")).containsExactly("b", "a");
        assertThat(api.all("/partitions?topic=b&limit=1", "/partition")).containsExactly("0", "1");
        assertThat(api.get("/brokers").findValues("disk_free_bytes")).hasSize(3);
        assertThat(api.get("/session").get("access").asText()).isEqualTo("write");

        assertThat(api.send(200, "PATCH", "/settings", "{'set':{'balance.enabled':'false'}}")
                        .findValuesAsText("origin"))
                .containsExactly("set-config", "set-config", "set-config");
        api.send(400, "PATCH", "/settings?broker=2", "{'set':{'rack':'r'}}");
        int preferred =
                api.get("/partitions?topic=a").at("/items/0/preferred_leader").asInt();
        api.post(204, "/topics/a/partitions/0/leader", "{'broker':" + (preferred % 3 + 1) + "}");
        api.awaitValue("/partitions?topic=a&state=not_preferred", "/total", 1);
        assertThat(api.apply("/leaders/balance", api.post(200, "/leaders/balance", "{'dry_run':true}")))
                .isPositive();
        api.awaitValue("/partitions?topic=a", "/items/0/leader", preferred);
        api.send(200, "PATCH", "/settings", "{'reset':['balance.enabled']}");
        assertThat(api.get("/settings?broker=2").findValuesAsText("origin"))
                .contains("default")
                .doesNotContain("set-config");

        api.send(200, "PUT", "/topics/a/partitions/0/replicas", "{'replicas':[3,1]}");
        api.awaitValue("/moves", "/total", 0);
        assertThat(api.get("/partitions?topic=a").findValuesAsText("broker")).containsExactly("3", "1");
        assertThat(api.send(200, "DELETE", "/topics/a/partitions/0/move", "").get("items"))
                .isEmpty();
        assertThat(api.send(200, "PUT", "/topics/a/replicas", "{'count':2}").get("items"))
                .isEmpty();
        JsonNode plan = api.post(200, "/rebalance", "{'dry_run':true,'replicas_min':3}");
        api.post(409, "/rebalance", "{'approved':" + plan + "}");
        api.post(202, "/rebalance", "{'replicas_min':3,'approved':" + plan + "}");
        api.awaitValue("/topics/a", "/replicas", 3);
        api.send(204, "DELETE", "/rebalance", "");
        api.post(409, "/brokers/3/drain", "{'dry_run':true}");
        api.post(409, "/brokers/3/remove", "{'dry_run':true}");
        api.send(204, "DELETE", "/brokers/3/drain", "");
        assertThat(api.get("/scaling").findValuesAsText("state")).containsExactly("active", "active", "active");
        api.send(204, "DELETE", "/topics/a", "");
    }
}
