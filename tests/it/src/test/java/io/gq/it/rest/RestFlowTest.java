package io.gq.it.rest;

import static io.gq.it.rest.Api.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.activity.FlowSample;
import io.gq.it.cluster.ClusterFixture;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The samples that brokers take of each reader's backlog. */
@Tag("cluster")
class RestFlowTest {

    @Test
    void shouldReportTheBacklogOfEachReaderOverTime() {
        try (ClusterFixture cluster = ClusterFixture.named("rest-flow").start()) {
            Api api = new Api(cluster.node(3));
            api.send(201, "PUT", "/queues/flowing", "{'partitions':3}");
            IntStream.range(0, 3)
                    .forEach(partition -> api.post(
                            200,
                            "/topics/flowing/produce",
                            "{'items':[{'partition':" + partition + "},{'partition':" + partition + "}]}"));
            String cursor = api.post(
                            200,
                            "/groups/flow-readers/poll",
                            "{'member':'m','topics':['flowing'],'max':1,'wait_ms':30000}")
                    .get("cursor")
                    .asText();
            api.post(200, "/groups/flow-readers/leave", "{'member':'m','cursor':'" + cursor + "'}");

            cluster.advance(FlowSample.INTERVAL.multipliedBy(3));

            Map.of("/topics/flowing", 6, "/queues/flowing", 6, "/groups/flow-readers", 1)
                    .forEach((subject, backlog) -> eventually(
                            () -> assertThat(api.get(subject + "/flow").findValuesAsText("backlog"))
                                    .as(subject)
                                    .endsWith(backlog.toString())));
            assertThat(api.get("/topics/flowing/readers").findValuesAsText("name"))
                    .containsExactly("flow-readers", "flowing");
        }
    }
}
