package io.gq.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class RouteFlowAccessTest {

    @Test
    void shouldNotNameTheSourceOfARouteInADenial(@TempDir Path keys) throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(keys)) {
            cluster.populate();
            cluster.admin("PUT", "/topics/payroll", "{'partitions':1}");
            cluster.admin("POST", "/routes", "{'name':'copy','source':'payroll','default_target':'vault'}");

            assertThat(cluster.send(1, cluster.user("clerk"), "GET", "/routes/copy/flow", ""))
                    .startsWith("403")
                    .doesNotContain("payroll");
        }
    }
}
