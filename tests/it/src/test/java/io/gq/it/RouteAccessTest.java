package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.RouteRules;
import io.gq.client.admin.Routes;
import io.gq.core.ErrorCode;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SecureCluster;
import java.nio.file.Files;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A route cannot do what its creator may not. */
@Tag("node")
class RouteAccessTest {
    private static final RouteRules RULES =
            RouteRules.firstMatch().when("key exists", "out").deadLettersTo("dead");
    private static final NewRoute ROUTE = new NewRoute("r", "in", RULES);

    @Test
    void shouldNeedReadOnTheSourceAndWriteOnEveryDestination() throws Exception {
        try (SecureCluster secure =
                SecureCluster.start(ClusterFixture.named("route-access").nodes(1))) {
            Stream.of("in", "out", "dead", "secret")
                    .forEach(topic -> secure.admin().admin().createTopic(NewTopic.of(topic, 1, 1)));
            secure.createUser(
                    "ada",
                    allow("ada", Operation.READ, "in"),
                    allow("ada", Operation.WRITE, "out"),
                    allow("ada", Operation.WRITE, "dead"),
                    allow("ada", Operation.WRITE, "r-dead"));
            secure.createUser("bob", allow("bob", Operation.READ, "in"), allow("bob", Operation.WRITE, "out"));
            secure.createUser("owner", allow("owner", Operation.ALTER, "in"));
            try (GqClient adaClient = secure.connect("ada");
                    GqClient bobClient = secure.connect("bob");
                    GqClient ownerClient = secure.connect("owner")) {
                Routes ada = adaClient.admin().routes();
                Routes bob = bobClient.admin().routes();
                Routes owner = ownerClient.admin().routes();
                assertDenied(() -> bob.create(ROUTE));
                assertDenied(() -> ada.create(new NewRoute("r", "secret", RULES)));
                assertDenied(() -> ada.create(new NewRoute("r", "in", RULES.otherwise("secret"))));
                assertDenied(() ->
                        ada.create(new NewRoute("r", "in", RULES.deadLettersTo("")))); // she may not create r-dead
                assertDenied(() -> ada.preview("secret", RULES, 10));

                ada.create(ROUTE);
                assertDenied(() -> ada.alter("r", RULES.deadLettersTo("secret")));
                assertThat(ada.list()).hasSize(1);
                assertThat(bob.list()).isEmpty();
                assertDenied(() -> bob.describe("r"));
                assertDenied(() -> bob.delete("r"));

                assertThat(owner.pause("r").paused()).isTrue();
                assertDenied(() -> owner.resume("r"));
                owner.delete("r");
            }
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(Files.readAllLines(
                                    secure.cluster().node(1).dataDir().resolve("audit.log")))
                            .anyMatch(line -> line.contains("create-route") && line.contains("user:ada"))
                            .anyMatch(line -> line.contains("delete-route") && line.contains("user:owner")));
        }
    }

    private static Acl allow(String user, Operation operation, String topic) {
        return Acl.allow(user, operation, Resource.topic(topic));
    }

    private static void assertDenied(Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHORIZED));
    }
}
