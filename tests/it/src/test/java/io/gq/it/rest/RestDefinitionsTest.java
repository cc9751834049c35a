package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Exporting and applying definitions over REST, through brokers that lead only some of the partitions. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class RestDefinitionsTest {

    private static final String APPLY = "/definitions/apply";
    private static final String PRUNE_ALL = "{'topics':[],'queues':[],'routes':[],'schedules':[],'prune':true}";
    private static final String SHOP = """
            {'topics':[{'name':'orders','partitions':2,'config':{'retention_ms':'30d'}}, {'name':'big'}, {'name':'mail'}],
             'queues':[{'name':'mail','jobs':true,'max_attempts':9,'paused':true}],
             'routes':[{'name':'split','source':'orders','rules':[{'condition':'key = a','target':'big'}],'paused':true}],
             'schedules':[{'topic':'mail','name':'digest','cron':'@yearly','job_type':'digest','skip_if_open':true},
               {'topic':'orders','name':'tick','every':'9h','start':'2020-01-01T00:00:00Z','value_base64':'AP8K','paused':true}]}""";

    private Api api;

    @BeforeEach
    void applyShop(ClusterFixture cluster) {
        api = new Api(cluster.node(1));
        api.awaitValue("/topics", "/total", 0);
        assertThat(api.post(200, APPLY, SHOP).get("changes")).hasSize(7);
    }

    @AfterEach
    void prune() {
        api.post(200, APPLY, PRUNE_ALL);
        api.awaitValue("/topics", "/total", 0);
    }

    @Test
    void shouldExportTheSameOnEveryBrokerAndInTheCli(ClusterFixture cluster) {
        JsonNode exported = api.get("/definitions");

        assertThat(exported.at("/schedules/1/value_base64").asText()).isEqualTo("AP8K");
        assertThat(exported.at("/schedules/1/start").asText()).endsWith(":00:00Z");
        cluster.brokers()
                .forEach(broker -> Api.eventually(() -> {
                    assertThat(new Api(broker).get("/definitions")).isEqualTo(exported);
                    assertThat(new Api(broker)
                                    .post(200, APPLY, exported.toString())
                                    .get("changes"))
                            .isEmpty();
                }));
        assertThat(Api.parse(new AdminTool(cluster).run("export", "-o", "json").out()))
                .isEqualTo(exported);
        prune();
        Api other = new Api(cluster.node(2));
        other.awaitValue("/topics", "/total", 0);
        other.post(200, APPLY, exported.toString());
        assertThat(other.get("/definitions")).isEqualTo(exported);
    }

    @Test
    void shouldWarnOfAScheduleWithoutAName(ClusterFixture cluster) {
        Api.eventually(() -> assertThat(api.get("/definitions").toString()).doesNotContain("without a name"));
        try (GqClient client = cluster.connect();
                Producer producer = client.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("orders", "tick")
                    .every(Duration.ofDays(1))
                    .toPartition(1));
        }

        assertThat(api.get("/definitions").get("warnings").toString()).contains("may have some: orders.");
    }

    @Test
    void shouldPlanInADryRunWhatItThenApplies() {
        String changed = SHOP.replace("30d", "1d")
                .replace(":9,", ":3,")
                .replace("= a", "= b")
                .replace("9h", "8h");

        JsonNode plan = api.post(200, APPLY, "{'dry_run':true," + changed.substring(1));

        assertThat(plan.at("/changes/0").toString().replace('"', '\''))
                .isEqualTo(
                        "{'action':'update','kind':'topic','name':'orders','differences':[{'field':'retention_ms','from':'30d',"
                                + "'to':'1d'}],'data_loss':'records older than 1d are deleted'}");
        assertThat(api.post(200, APPLY, changed).get("changes")).hasSize(4).isEqualTo(plan.get("changes"));
        assertThat(api.post(200, APPLY, changed).get("unchanged").asInt()).isEqualTo(7);
    }

    @Test
    void shouldNameTheCauseOfARejectionAndWhatAFailureLeftApplied() {
        assertThat(problem("{'dryrun':true}")).contains("Unknown field 'dryrun'");
        assertThat(problem("{'dry_run':true,'dry_run':false}")).contains("appear once");
        assertThat(problem("{'dry_run':null}")).contains("dry_run");
        assertThat(problem("{'topics':[],\n'topics':[]}")).contains("line 2", "already set on line 1");
        assertThat(problem("{'topics':[{'name':'orders','partitions':1}]}")).contains("partitions cannot be removed");
        assertThat(problem(
                        "{'routes':[{'name':'split','source':'orders','rules':[{'condition':'key','target':'big'}]}]}"))
                .contains("route split", "Nothing was changed");
        assertThat(problem("{'topics':[{'name':'t'}],'schedules':[{'topic':'t','name':'s','cron':'0 0 31 2 *'}]}"))
                .contains("failed to create schedule t/s", "Applied: create topic t.");
    }

    private String problem(String body) {
        return api.post(400, APPLY, body).get("detail").asText();
    }
}
