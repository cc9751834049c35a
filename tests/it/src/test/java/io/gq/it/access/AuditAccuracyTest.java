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

/** The audit log must not report a change, a denial or a failed login that never happened. */
@Tag("node")
class AuditAccuracyTest {

    private static Vault vault;

    @BeforeAll
    static void start() throws Exception {
        vault = Vault.start();
    }

    @AfterAll
    static void stop() {
        vault.close();
    }

    @Test
    void shouldMarkPreviewsAsDryRuns() throws IOException {
        String token = vault.user("planner");
        vault.grant("planner", Operation.ALL, ResourceType.TOPIC, "*");
        vault.grant("planner", Operation.ALL, ResourceType.GROUP, "*");
        vault.grant("planner", Operation.ALL, ResourceType.CLUSTER, Resource.CLUSTER.name());
        await().atMost(Vault.PATIENCE)
                .until(() -> vault.send(1, token, "GET", "/cluster", "").startsWith("200"));

        assertThat(List.of(
                        vault.send(1, token, "GET", "/definitions?partial=true", ""),
                        vault.send(
                                1,
                                token,
                                "POST",
                                "/definitions/apply",
                                "{'dry_run':true,'topics':[{'name':'ledger','partitions':64,'config':{'retention_ms':'9d'}}],'queues':[{'name':'planned','topic':'ledger'}]}"),
                        vault.send(1, token, "POST", "/topics/unrouted/truncate", "{'dry_run':true}"),
                        vault.send(1, token, "PATCH", "/settings", "{'set':{'logging.level':'debug'},'dry_run':true}"),
                        vault.send(1, token, "POST", "/rebalance", "{'dry_run':true}")))
                .allMatch(response -> response.startsWith("200"));

        assertThat(auditSoFar("previews"))
                .filteredOn(line -> line.matches(".*\"event\":\"admin\".*\"user:planner\".*\"operation\":\"[a-z].*"))
                .anyMatch(line -> line.contains(".gq-defaults"))
                .allMatch(line -> line.contains("\"detail\":\"dry run"));
    }

    @Test
    void shouldNotTakeTheLoginPageForAFailedLogin() throws IOException {
        String failure = "the cluster requires a login";

        assertThat(vault.send(1, "", "GET", "/session", "")).startsWith("401").contains("requires a login");
        assertThat(auditSoFar("login-page")).noneMatch(line -> line.contains(failure) && line.contains("\"http\""));

        assertThat(vault.send(1, "", "GET", "/topics", "")).startsWith("401");
        assertThat(auditSoFar("anonymous")).anyMatch(line -> line.contains(failure) && line.contains("\"http\""));
    }

    @Test
    void shouldDenyNothingToAKafkaClientThatLooksUpBrokers() throws Exception {
        String token = vault.user("consumer");
        vault.grant("consumer", Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, Vault.VAULT);
        vault.grant("consumer", Operation.READ, ResourceType.GROUP, Vault.VAULT);
        await().atMost(Vault.PATIENCE)
                .until(() -> vault.send(1, token, "GET", "/groups", "").contains(Vault.VAULT));

        for (Door.Call call : new KafkaDoor(vault, 1).calls()) {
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
        Path log = vault.broker(1).dataDir().resolve("audit.log");
        vault.admin("PUT", "/tenants/" + marker, "{}");
        await().atMost(Vault.PATIENCE).until(() -> Files.readString(log).contains("/tenants/" + marker));
        return Files.readAllLines(log);
    }
}
