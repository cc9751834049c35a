package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.core.ErrorCode;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("cluster")
@Timeout(120)
@SharedCluster
class RestTransactionsTest {

    @Test
    void shouldStopBrowsingAtAnOpenTransactionAndNameIt(ClusterFixture cluster) {
        new Topics(cluster).create("ledger", 1, 3);
        Api api = new Api(cluster.brokers().get(0));
        api.post(201, "/topics/ledger/records", "{'value':'before'}");
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                TransactionalProducer producer = client.producer().buildTransactional("bank/1")) {
            producer.begin();
            producer.send(ProducerRecord.ofText("ledger", "inside")).join();
            api.post(201, "/topics/ledger/records", "{'value':'after'}");
            api.awaitValue("/topics/ledger/records", "/waiting/0/records", 2);

            for (String order : List.of("newest", "oldest")) {
                JsonNode page = api.get("/topics/ledger/records?order=" + order);
                assertThat(page.get("items").findValuesAsText("data")).containsExactly("before");
                assertThat(page.has("next")).isFalse();
                assertThat(page.at("/waiting/0/transaction").asText()).isEqualTo("bank/1");
            }
            String tail = api.get("/topics/ledger/records").get("tail").asText();
            assertThat(api.send(404, "GET", "/topics/ledger/partitions/0/records/2", "")
                            .toString())
                    .contains("open transaction at offset 1");

            producer.commit();

            api.awaitValue("/topics/ledger/records", "/items/0/value/data", "after");
            JsonNode rest = api.get("/topics/ledger/records?order=oldest&after=" + tail);
            assertThat(rest.get("items").findValuesAsText("data")).containsExactly("inside", "after");
            assertThat(rest.get("waiting")).isEmpty();
        }
    }

    @Test
    void shouldAbortOnlyTheTransactionThatWasListed(ClusterFixture cluster) {
        new Topics(cluster).create("billed", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                TransactionalProducer producer = client.producer().buildTransactional("biller")) {
            for (FixtureBroker broker : cluster.brokers()) {
                Api api = new Api(broker);
                List<String> aborts = new ArrayList<>();
                for (int transaction = 0; transaction < 2; transaction++) {
                    if (transaction > 0) {
                        producer.commit();
                    }
                    producer.begin();
                    producer.send(ProducerRecord.ofText("billed", "order")).join();
                    aborts.add("/transactions/biller/abort?expected_id="
                            + api.get("/transactions?q=biller")
                                    .requiredAt("/items/0/current_id")
                                    .asText());
                }

                api.post(409, aborts.get(0), "");
                assertThat(api.post(200, aborts.get(1), "").get("aborted").asBoolean())
                        .isTrue();
                producer.abort();
            }
        }
    }

    @Test
    void shouldListAndAbortATransactionThroughAnyBroker(ClusterFixture cluster) {
        new Topics(cluster).create("paid", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                TransactionalProducer producer = client.producer().buildTransactional("shop/1")) {
            for (FixtureBroker broker : cluster.brokers()) {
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
