package io.gq.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class RouteFlowAccessTest {

    @Test
    void shouldNotNameTheSourceOfARouteInADenial() throws Exception {
        try (Vault vault = Vault.start()) {
            vault.admin("PUT", "/topics/payroll", "{'partitions':1}");
            vault.admin("POST", "/routes", "{'name':'copy','source':'payroll','default_target':'vault'}");

            assertThat(vault.send(1, vault.user("clerk"), "GET", "/routes/copy/flow", ""))
                    .startsWith("403")
                    .doesNotContain("payroll");
        }
    }
}
