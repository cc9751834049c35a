package io.gq.features.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.core.ErrorCode;
import io.gq.it.cluster.BrokerProcess;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("cluster")
@Order(26)
@Timeout(120)
@SharedCluster(SharedCluster.FAULTY)
class RestTransactionsTest {

    @Test
    void shouldListAndAbortATransactionThroughAnyBroker(ClusterFixture cluster) {
        new Topics(cluster).create("paid", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                TransactionalProducer producer = client.producer().buildTransactional("shop/1")) {
            for (BrokerProcess broker : cluster.brokers()) {
                Api api = new Api(broker);
                producer.begin();
                producer.send(ProducerRecord.ofText("paid", "order")).join();

                JsonNode listed = api.get("/transactions?q=shop").requiredAt("/items/0");
                assertThat(listed.get("id").asText()).isEqualTo("shop/1");
                assertThat(listed.get("state").asText()).isEqualTo("open");
                assertThat(listed.at("/partitions/0/topic").asText()).isEqualTo("paid");
                assertThat(api.get("/topics/paid/records").get("items"))
                        .as("uncommitted records")
                        .isEmpty();

                assertThat(api.post(200, "/transactions/shop%2F1/abort", "")
                                .get("aborted")
                                .asBoolean())
                        .isTrue();
                api.awaitValue("/transactions?q=shop", "/total", 0);
                assertThatThrownBy(producer::commit).hasFieldOrPropertyWithValue("code", ErrorCode.TRANSACTION_ABORTED);
                api.post(404, "/transactions/nobody/abort", "");
            }
        }
    }
}
