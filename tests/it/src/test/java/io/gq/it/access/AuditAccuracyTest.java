package io.gq.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit log must not report a change, a denial or a failed login that never happened. */
@Tag("node")
class AuditAccuracyTest {

    private static SecuredCluster cluster;

    @BeforeAll
    static void start(@TempDir Path keys) throws Exception {
        cluster = new SecuredCluster(keys);
        cluster.populate();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldMarkPreviewsAsDryRuns() throws IOException {
        String token = cluster.user("planner");
        cluster.grant("planner", Operation.ALL, ResourceType.TOPIC, "*");
        cluster.grant("planner", Operation.ALL, ResourceType.GROUP, "*");
        cluster.grant("planner", Operation.ALL, ResourceType.CLUSTER, Resource.CLUSTER.name());
        await().atMost(SecuredCluster.PATIENCE)
                .until(() -> cluster.send(1, token, "GET", "/cluster", "").startsWith("200"));

        assertThat(List.of(
                        cluster.send(1, token, "GET", "/definitions?partial=true", ""),
                        cluster.send(
                                1,
                                token,
                                "POST",
                                "/definitions/apply",
                                "{'dry_run':true,'topics':[{'name':'ledger','partitions':64,'config':{'retention_ms':'9d'}}],'queues':[{'name':'planned','topic':'ledger'}]}"),
                        cluster.send(1, token, "POST", "/topics/unrouted/truncate", "{'dry_run':true}"),
                        cluster.send(
                                1, token, "PATCH", "/settings", "{'set':{'logging.level':'debug'},'dry_run':true}"),
                        cluster.send(1, token, "POST", "/rebalance", "{'dry_run':true}")))
                .allMatch(response -> response.startsWith("200"));

        assertThat(auditSoFar("previews"))
                .filteredOn(line -> line.matches(".*\"event\":\"admin\".*\"user:planner\".*\"operation\":\"[a-z].*"))
                .anyMatch(line -> line.contains(".gq-defaults"))
                .allMatch(line -> line.contains("\"detail\":\"dry run"));
    }

    @Test
    void shouldNotTakeTheLoginPageForAFailedLogin() throws IOException {
        String failure = "the cluster requires a login";

        assertThat(cluster.send(1, "", "GET", "/session", "")).startsWith("401").contains("requires a login");
        assertThat(auditSoFar("login-page")).noneMatch(line -> line.contains(failure) && line.contains("\"http\""));

        assertThat(cluster.send(1, "", "GET", "/topics", "")).startsWith("401");
        assertThat(auditSoFar("anonymous")).anyMatch(line -> line.contains(failure) && line.contains("\"http\""));
    }

    @Test
    void shouldDenyNothingToAKafkaClientThatLooksUpBrokers() throws Exception {
        String token = cluster.user("consumer");
        cluster.grant("consumer", Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, SecuredCluster.VAULT);
        cluster.grant("consumer", Operation.READ, ResourceType.GROUP, SecuredCluster.VAULT);
        await().atMost(SecuredCluster.PATIENCE)
                .until(() -> cluster.send(1, token, "GET", "/groups", "").contains(SecuredCluster.VAULT));

        for (Door.Call call : new KafkaDoor(cluster, 1).calls()) {
            if (call.name().matches("DescribeCluster|FindCoordinator")) {
                assertThat(call.sender().send(token).verdict()).isEqualTo(Door.Verdict.NOT_DENIED);
            }
        }

        assertThat(auditSoFar("lookups"))
                .filteredOn(line -> line.contains("\"event\":\"denial\"") && line.contains("user:consumer"))
                .isEmpty();
    }

    /** The log is written in the background and in order, so a later change shows that the earlier events have arrived. */
    private static List<String> auditSoFar(String marker) throws IOException {
        Path log = cluster.broker(1).dataDir().resolve("audit.log");
        cluster.admin("PUT", "/tenants/" + marker, "{}");
        await().atMost(SecuredCluster.PATIENCE)
                .until(() -> Files.readString(log).contains("/tenants/" + marker));
        return Files.readAllLines(log);
    }
}
