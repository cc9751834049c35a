package io.gq.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.security.Operation;
import io.gq.core.security.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Definitions in an enforced cluster, where lists omit what a user may not see. */
@Tag("node")
class DefinitionAccessTest {

    private static final String APPLY = "/definitions/apply";

    @Test
    void shouldMarkAPartialExportAndNeverPruneWithIt() throws Exception {
        try (Vault vault = Vault.start()) {
            String token = vault.user("clerk");
            vault.grant("clerk", Operation.ALL, ResourceType.TOPIC, "ledger");
            vault.grant("clerk", Operation.DELETE, ResourceType.TOPIC, Vault.VAULT);
            String complete = vault.admin("GET", "/definitions", "");

            assertThat(complete).contains(Vault.SECRET, "User:clerk").doesNotContain("partial");
            assertThat(vault.admin("POST", APPLY, "{'prune':true," + complete.substring(1)))
                    .contains("\"changes\":[]");
            assertThat(vault.send(1, token, "GET", "/definitions", ""))
                    .startsWith("403")
                    .contains("partial=true");
            assertThat(vault.send(1, token, "POST", APPLY, "{'topics':[],'prune':true}"))
                    .startsWith("403");

            String partial =
                    vault.send(1, token, "GET", "/definitions?partial=true", "").substring("200 ".length());
            assertThat(partial)
                    .contains("\"partial\":true", "ledger", "may not read are not included: vault")
                    .doesNotContain(Vault.SECRET, "\"acls\"");
            assertThat(vault.send(1, token, "POST", APPLY, partial))
                    .startsWith("200")
                    .contains("\"changes\":[]");
            assertThat(vault.send(1, vault.adminToken(), "POST", APPLY, "{'prune':true," + partial.substring(1)))
                    .startsWith("400")
                    .contains("a partial export");
            assertThat(vault.send(
                            1, token, "POST", APPLY, "{'topics':[{'name':'ledger','config':{'retention_ms':'9d'}}]}"))
                    .startsWith("200")
                    .contains("\"to\":\"9d\"");
        }
    }
}
