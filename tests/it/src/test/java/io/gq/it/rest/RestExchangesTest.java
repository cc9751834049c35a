package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** AMQP's exchanges and bindings over REST, with each response checked against {@code openapi.yaml}. */
@Tag("cluster")
@SharedCluster
class RestExchangesTest {

    @Test
    void shouldCreateListExportAndDeleteThem(ClusterFixture cluster) {
        Api api = new Api(cluster.node(1));
        Api other = new Api(cluster.node(2));
        String binding =
                "{'source':'events','exchange':'amq.fanout','routing_key':'a','arguments':{'size':'(integer) 5'}}";

        api.post(204, "/exchanges", "{'name':'events','type':'headers'}");
        other.post(204, "/exchanges", "{'name':'events','type':'headers'}");
        other.post(409, "/exchanges", "{'name':'events','type':'topic'}");
        other.post(204, "/bindings", binding);
        api.post(204, "/bindings", "{'source':'amq.topic','exchange':'events'}");
        api.post(400, "/bindings", "{'source':'events'}");
        api.post(400, "/bindings", "{'source':'events','exchange':'events','arguments':{'size':5}}");
        api.post(400, "/bindings", "{'source':'events','exchange':'events','arguments':{'x-match':'most'}}");
        api.post(400, "/bindings", "{'source':'events','exchange':'events','arguments':{'size':'(integer) 05'}}");

        assertThat(api.get("/exchanges").at("/items/0/durable").asBoolean()).isTrue();
        assertThat(api.get("/bindings?exchange=amq.fanout").get("items"))
                .containsExactly(Api.parse(binding.replace('\'', '"')));
        assertThat(api.get("/bindings?limit=1&after="
                                + api.get("/bindings?limit=1").get("next").asText())
                        .at("/items/0/source")
                        .asText())
                .isEqualTo("events");
        assertThat(api.get("/definitions").get("bindings")).hasSize(2);
        assertThat(api.get("/temporary-queues").get("items")).isEmpty();
        api.send(404, "DELETE", "/temporary-queues/none", "");

        api.post(204, "/bindings/delete", binding);
        api.post(404, "/bindings/delete", binding);
        api.send(204, "DELETE", "/exchanges/events", "");
        assertThat(other.get("/bindings").get("items")).isEmpty();
    }
}
