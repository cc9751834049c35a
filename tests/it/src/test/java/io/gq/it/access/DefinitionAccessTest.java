package io.gq.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.security.Operation;
import io.gq.core.security.ResourceType;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Definitions in an enforced cluster, where lists omit what a user may not see. */
@Tag("node")
class DefinitionAccessTest {

    private static final String APPLY = "/definitions/apply";

    @Test
    void shouldMarkAPartialExportAndNeverPruneWithIt(@TempDir Path keys) throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(keys)) {
            cluster.populate();
            String token = cluster.user("clerk");
            cluster.grant("clerk", Operation.ALL, ResourceType.TOPIC, "ledger");
            cluster.grant("clerk", Operation.DELETE, ResourceType.TOPIC, SecuredCluster.VAULT);
            String complete = cluster.admin("GET", "/definitions", "");

            assertThat(complete).contains(SecuredCluster.SECRET, "User:clerk").doesNotContain("partial");
            assertThat(cluster.admin("POST", APPLY, "{'prune':true," + complete.substring(1)))
                    .contains("\"changes\":[]");
            assertThat(cluster.send(1, token, "GET", "/definitions", ""))
                    .startsWith("403")
                    .contains("partial=true");
            assertThat(cluster.send(1, token, "POST", APPLY, "{'topics':[],'prune':true}"))
                    .startsWith("403");

            String partial = cluster.send(1, token, "GET", "/definitions?partial=true", "")
                    .substring("200 ".length());
            assertThat(partial)
                    .contains("\"partial\":true", "ledger", "may not read are not included: vault")
                    .doesNotContain(SecuredCluster.SECRET, "\"acls\"");
            assertThat(cluster.send(1, token, "POST", APPLY, partial))
                    .startsWith("200")
                    .contains("\"changes\":[]");
            assertThat(cluster.send(1, cluster.adminToken(), "POST", APPLY, "{'prune':true," + partial.substring(1)))
                    .startsWith("400")
                    .contains("a partial export");
            assertThat(cluster.send(
                            1, token, "POST", APPLY, "{'topics':[{'name':'ledger','config':{'retention_ms':'9d'}}]}"))
                    .startsWith("200")
                    .contains("\"to\":\"9d\"");
        }
    }
}
