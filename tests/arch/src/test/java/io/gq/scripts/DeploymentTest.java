package io.gq.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.gq.core.Version;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Properties of the Compose and Kubernetes files, which the build does not deploy. */
class DeploymentTest {

    @Test
    void shouldBuildTheImageInOneServiceOnly() throws IOException {
        JsonNode compose = read("docker/compose.yaml");

        assertThat(compose.findParents("build")).containsExactly(compose.at("/services/broker1"));
    }

    @Test
    void shouldRaiseNoLimitByDefaultBecauseRootlessContainersCannot() throws IOException {
        assertThat(read("docker/compose.yaml").findValues("ulimits"))
                .allSatisfy(limits ->
                        assertThat(limits).allMatch(limit -> limit.asText().endsWith(":-0}")));
    }

    @Test
    void shouldDeployTheImageOfThisVersion() throws IOException {
        assertThat(read("deploy/kubernetes/kustomization.yaml")
                        .at("/images/0/newTag")
                        .asText())
                .isEqualTo(Version.NUMBER);
        assertThat(read("deploy/helm/gq/Chart.yaml").path("appVersion").asText())
                .isEqualTo(Version.NUMBER);
    }

    @Test
    void shouldNameControllersInsideTheClusterDomain() throws IOException {
        JsonNode variables = read("deploy/kubernetes/brokers.yaml").findValue("env");

        assertThat(variables)
                .filteredOn(variable -> variable.path("name").asText().equals("GQ_CONTROLLERS"))
                .singleElement()
                .satisfies(
                        variable -> assertThat(variable.path("value").asText().split(",", -1))
                                .allMatch(address -> address.endsWith(".svc.cluster.local:9092")));
    }

    private static JsonNode read(String file) throws IOException {
        return new YAMLMapper().readTree(Installation.project().resolve(file).toFile());
    }
}
