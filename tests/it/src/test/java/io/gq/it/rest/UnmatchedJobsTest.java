package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The REST API, {@code gq jobs status} and doctor name the jobs that no worker accepts. */
@Tag("cluster")
@Timeout(120)
class UnmatchedJobsTest {

    private static void enqueue(Api api, int count, String fields) {
        api.post(
                200,
                "/queues/jobs/enqueue",
                IntStream.range(0, count)
                        .mapToObj(i -> "{" + fields + "}")
                        .collect(Collectors.joining(",", "{'items':[", "]}")));
    }

    private static void awaitUnmatched(Api api, String... summaries) {
        Api.eventually(() -> assertThat(api.get("/queues/jobs/unmatched").get("items"))
                .map(group -> group.get("summary").asText())
                .containsExactly(summaries));
    }

    @Test
    void shouldNameOnlyTheJobsThatNoWorkerAccepts() throws Exception {
        try (ClusterFixture cluster = ClusterFixture.named("unmatched").start()) {
            Api api = new Api(cluster.node(1));
            api.send(201, "PUT", "/queues/jobs", "{'jobs':true,'partitions':6,'settings':{'lease_ms':3600000}}");
            enqueue(api, 25, "'type':'reminder'");
            enqueue(api, 30, "'type':'mail'");
            enqueue(api, 1, "'type':'mail','tags':['gpu']");
            String reminders = "25 jobs of type 'reminder' match no worker";
            String tagged = "1 job of type 'mail' with the tag gpu matches no worker";
            awaitUnmatched(api, "30 jobs of type 'mail' match no worker", reminders, tagged);

            // This worker stays busy with one job, until only the broker that leased it still lists the worker.
            api.post(200, "/queues/jobs/leases", "{'worker':'busy','types':['mail'],'wait_ms':30000}");
            cluster.advance(Duration.ofSeconds(30));

            awaitUnmatched(api, reminders, tagged);
            AdminTool tool = new AdminTool(cluster);
            Tool.Run status = tool.gq("jobs", "status");
            for (String report : List.of(
                    status.out() + status.err(),
                    tool.run("doctor").out().replaceAll("\\s+", " "),
                    api.get("/doctor").toString())) {
                assertThat(report).contains(reminders, tagged).doesNotContain("jobs of type 'mail'");
            }
            assertThat(Api.parse(tool.gq("jobs", "status", "-o", "json").out()).at("/unmatched/1"))
                    .hasToString("{\"type\":\"mail\",\"tags\":[\"gpu\"],\"jobs\":1,\"at_least\":false}");

            api.post(200, "/queues/jobs/leases", "{'worker':'any','tags':['gpu'],'wait_ms':30000}");
            awaitUnmatched(api);
            assertThat(tool.gq("jobs", "status").err()).doesNotContain("no worker");

            for (int i = 0; i < 12; i++) {
                enqueue(api, 1, "'type':'a" + i + "','tags':['large']");
            }
            Api.eventually(() -> assertThat(tool.gq("jobs", "status").err().lines())
                    .hasSize(11)
                    .last()
                    .asString()
                    .startsWith("Further jobs match no worker."));
        }
    }

    @Test
    void shouldNameNoJobsWhileTheOnlyBrokerThatKnowsABusyWorkerIsDown() throws Exception {
        try (ClusterFixture cluster = ClusterFixture.named("unmatched-outage")
                .profile(Profile.PROCESSES)
                .start()) {
            Api api = new Api(cluster.node(1));
            api.send(201, "PUT", "/queues/jobs", "{'jobs':true,'partitions':6,'settings':{'lease_ms':3600000}}");
            enqueue(api, 60, "'type':'mail'");
            awaitUnmatched(api, "60 jobs of type 'mail' match no worker");
            int partition = api.post(200, "/queues/jobs/leases", "{'worker':'busy','wait_ms':30000}")
                    .at("/items/0/record/partition")
                    .asInt();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> api.get("/queues/jobs/workers")
                                    .at("/items/0/idle_ms")
                                    .asLong()
                            > 11_000);
            int leader;
            try (GqClient client = cluster.connect()) {
                leader = client.admin()
                        .describeTopic("jobs")
                        .topic()
                        .partitions()
                        .get(partition)
                        .leader();
            }

            cluster.node(leader).kill();

            assertThat(new Api(cluster.node(leader % 3 + 1))
                            .get("/queues/jobs/unmatched")
                            .get("items"))
                    .isEmpty();
        }
    }
}
