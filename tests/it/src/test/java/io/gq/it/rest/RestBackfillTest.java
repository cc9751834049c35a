package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.it.cluster.ClusterFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class RestBackfillTest {

    @Test
    void shouldCreateAQueueOverARangeAndReportWhenItHasFinished() {
        try (ClusterFixture cluster =
                ClusterFixture.named("rest-backfill").nodes(1).start()) {
            Api api = new Api(cluster.node(1));
            String body = "{'topic':'past','from_time_ms':2000,'to_time_ms':4000}";
            api.send(404, "PUT", "/queues/past-work", body);
            api.send(201, "PUT", "/topics/past", "{'partitions':1}");
            try (GqClient client = cluster.connect();
                    Producer producer = client.producer().build()) {
                for (long timeMs = 1_000; timeMs <= 4_000; timeMs += 1_000) {
                    producer.send(ProducerRecord.ofText("past", "key", "value").at(timeMs))
                            .join();
                }
            }

            JsonNode created = api.send(201, "PUT", "/queues/past-work", body);

            assertThat(created.get("from_time_ms").asLong()).isEqualTo(2_000);
            assertThat(created.get("to_time_ms").asLong()).isEqualTo(4_000);
            assertThat(created.at("/depth/ready").asLong()).isEqualTo(2);
            assertThat(created.get("finished").asBoolean()).isFalse();
            api.send(200, "PUT", "/queues/past-work", body);
            api.send(409, "PUT", "/queues/past-work", "{'topic':'past','from_time_ms':2000}");
            api.send(400, "PUT", "/queues/past-other", "{'topic':'past','from_time_ms':2000,'to_time_ms':2000}");
            api.send(201, "PUT", "/queues/past-empty", "{'topic':'past','to_time_ms':1000}");
            api.awaitValue("/queues/past-empty", "/finished", true);
        }
    }
}
