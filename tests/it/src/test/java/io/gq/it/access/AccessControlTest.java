package io.gq.it.access;

import static io.gq.it.access.Vault.PATIENCE;
import static io.gq.it.access.Vault.SECRET;
import static io.gq.it.access.Vault.VAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.core.security.Operation;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.it.access.Door.Call;
import io.gq.it.access.Door.Reply;
import io.gq.it.access.Door.Verdict;
import io.gq.proto.v1.AlterUserRequest;
import io.gq.proto.v1.ListQuotasRequest;
import io.gq.proto.v1.ListTenantsRequest;
import io.gq.proto.v1.ListTokensRequest;
import io.gq.proto.v1.ListUsersRequest;
import io.gq.testing.TestProvider;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends every gRPC method, Kafka API and HTTP route to both brokers of an enforced cluster. The calls are discovered, so a new one is
 * covered by default: it must reject these callers, or be added to a list below. If it only fails validation, give its door a valid value.
 */
@Tag("node")
class AccessControlTest {

    /** Served without a login. */
    private static final Set<String> PUBLIC = Set.of(
            "grpc.health.v1.Health/Check",
            "grpc.health.v1.Health/Watch",
            "gq.v1.Login/Scram",
            "ApiVersions",
            "SaslHandshake",
            "SaslAuthenticate",
            "GET /about",
            "POST /session/oidc",
            "GET /session/oidc/callback",
            "POST /session");

    /** Served to any user, because they reveal nothing about topics or other users. */
    private static final Set<String> ANY_USER = Set.of(
            "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
            "gq.v1.Broker/Hello",
            "gq.v1.Routes/Check",
            "gq.v1.Security/Describe",
            "DescribeCluster",
            "GET /operations",
            "GET /session",
            "DELETE /session");

    /** Served to any user, without the items that the user may not describe. */
    private static final Set<String> FILTERED = Set.of(
            "gq.v1.Admin/ListTopics",
            "gq.v1.Broker/WatchLeaders",
            "gq.v1.Exchanges/List",
            "gq.v1.Exchanges/ListBindings",
            "GET /exchanges",
            "GET /bindings",
            "gq.v1.Groups/List",
            "gq.v1.Queues/List",
            "gq.v1.Security/ListTokens",
            "DescribeLogDirs",
            "gq.v1.Transactions/List",
            "ListGroups",
            "ListTransactions",
            "GET /transactions",
            "GET /groups",
            "GET /partitions",
            "GET /queues",
            "GET /routes",
            "GET /schedules",
            "GET /tokens",
            "GET /topics");

    /** Besides the GET routes and the calls with Describe or List in their name, these only describe. */
    private static final Set<String> DESCRIBING = Set.of(
            "gq.v1.Broker/Metadata",
            "gq.v1.Groups/Committed",
            "gq.v1.Issuers/CheckToken",
            "gq.v1.Queues/Depth",
            "gq.v1.Queues/Workers",
            "AlterReplicaLogDirs", // changes nothing, because a broker has one directory
            "FindCoordinator",
            "Metadata",
            "OffsetFetch",
            "POST /check-token",
            "OffsetForLeaderEpoch");

    private static final TestProvider provider = new TestProvider(InstantSource.system());
    private static Vault vault;
    private static final List<Call> calls = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        vault = Vault.start();
        vault.trust(provider, provider.issuer("corp"));
        for (int node = 1; node <= 2; node++) {
            for (Door door : List.of(
                    new GrpcDoor(vault, vault.channel(node)), new KafkaDoor(vault, node), new HttpDoor(vault, node))) {
                calls.addAll(door.calls());
            }
        }
    }

    @AfterAll
    static void stop() {
        vault.close();
        provider.close();
    }

    /** Returns the first wrong reply of each call. */
    private static String violations(String token, BiPredicate<String, Reply> correct) throws Exception {
        List<Object> before = state();
        Map<String, String> wrong = new LinkedHashMap<>();
        for (Call call : calls) {
            if (!PUBLIC.contains(call.name())) {
                Reply reply = call.sender().send(token);
                if (reply.text().contains(SECRET) || !correct.test(call.name(), reply)) {
                    String text = reply.text().replaceAll("\\s+", " ");
                    wrong.putIfAbsent(
                            call.name(),
                            call.name() + " " + call.variant() + ": "
                                    + text.substring(0, Math.min(300, text.length())));
                }
            }
        }
        assertThat(state())
                .as("the cluster after these calls: %s", wrong.keySet())
                .isEqualTo(before);
        return String.join("\n", wrong.values());
    }

    private static List<Object> state() {
        List<Object> state = new ArrayList<>(List.of(
                vault.security().listUsers(ListUsersRequest.getDefaultInstance()),
                vault.security().listTokens(ListTokensRequest.getDefaultInstance()),
                vault.security().listQuotas(ListQuotasRequest.getDefaultInstance()),
                vault.security().listTenants(ListTenantsRequest.getDefaultInstance())));
        Stream.of(
                        "/topics/vault/records",
                        "/topics/vault/schedules",
                        "/queues/vault/jobs/vault",
                        "/groups",
                        "/moves",
                        "/exchanges",
                        "/bindings",
                        "/acls",
                        "/issuers",
                        "/settings")
                .forEach(path -> state.add(vault.admin("GET", path, "").replaceAll("_ms\":\\d+", "")));
        return state;
    }

    @Test
    void shouldDiscoverTheCallsOfAllThreeProtocols() {
        assertThat(calls)
                .map(Call::name)
                .contains("gq.v1.Broker/Produce", "gq.v1.Peer/ProposeToController", "Fetch", "GET /events")
                .containsAll(PUBLIC)
                .containsAll(ANY_USER)
                .containsAll(FILTERED)
                .containsAll(DESCRIBING);
    }

    @Test
    void shouldShowTheSuperuserWhatTheFilteredListsMustHide() throws Exception {
        Set<String> revealing = new HashSet<>();
        for (Call call : calls) {
            if (FILTERED.contains(call.name())
                    && call.sender().send(vault.adminToken()).text().contains(VAULT)) {
                revealing.add(call.name());
            }
        }

        assertThat(revealing).containsAll(FILTERED);
    }

    @Test
    void shouldServeNothingToAnAnonymousCaller() throws Exception {
        assertThat(violations("", (name, reply) -> reply.verdict() != Verdict.NOT_DENIED))
                .isEmpty();
    }

    @Test
    void shouldServeNothingToAUserWithoutPermissions() throws Exception {
        assertServesNothing(vault.user("stranger"));
    }

    @Test
    void shouldServeNothingToAProvidersUserWhoIsNamedLikeLocalOnes() throws Exception {
        vault.bind("Role:keepers", Permission.ALLOW, Operation.ALL, ResourceType.TOPIC, VAULT);

        assertServesNothing(provider.token("admin", claims -> claims.put("groups", List.of("keepers"))));
    }

    /** A broker that lost the roles of a forwarded call would apply only the grants. */
    @Test
    void shouldServeNothingToAProvidersUserWhoseRoleIsDenied() throws Exception {
        for (ResourceType type :
                List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID, ResourceType.CLUSTER)) {
            String name = type == ResourceType.CLUSTER ? Resource.CLUSTER.name() : "*";
            vault.bind("Role:corp:suspended", Permission.DENY, Operation.ALL, type, name);
            vault.grant("corp:mallory", Operation.ALL, type, name);
        }
        await().atMost(PATIENCE)
                .until(() -> vault.send(2, provider.token("mallory"), "GET", "/cluster", "")
                        .startsWith("200"));

        assertServesNothing(provider.token("mallory", claims -> claims.put("groups", List.of("staff", "suspended"))));
    }

    @Test
    void shouldApplyAProvidersRolesOnTheBrokerThatLeadsAndOnTheOneThatForwards() {
        vault.bind("Role:corp:auditors", Permission.ALLOW, Operation.READ, ResourceType.TOPIC, VAULT);
        String token = provider.token("ann", claims -> claims.put("groups", List.of("auditors")));

        for (int node : List.of(1, 2)) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(vault.send(node, token, "GET", "/topics/vault/records", ""))
                            .contains(SECRET));
        }
    }

    private static void assertServesNothing(String token) throws Exception {
        assertThat(violations(
                        token,
                        (name, reply) -> reply.verdict() == Verdict.DENIED
                                || ANY_USER.contains(name)
                                || (FILTERED.contains(name) && !reply.text().contains(VAULT))))
                .isEmpty();
    }

    /** A call often describes a resource first, which would hide a missing check from the previous test. */
    @ParameterizedTest
    @ValueSource(strings = {"viewer", "corp:viewer"})
    void shouldNeitherReadNorChangeForAUserWhoMayOnlyDescribe(String user) throws Exception {
        String token = user.equals("viewer") ? vault.user(user) : provider.token("viewer");
        Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                .forEach(type -> vault.grant(user, Operation.DESCRIBE, type, VAULT));
        vault.grant(user, Operation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER.name());
        await().atMost(PATIENCE)
                .until(() -> vault.send(2, token, "GET", "/cluster", "").startsWith("200"));

        assertThat(violations(
                        token,
                        (name, reply) -> reply.verdict() == Verdict.DENIED
                                || Stream.of(ANY_USER, FILTERED, DESCRIBING).anyMatch(list -> list.contains(name))
                                || name.matches("GET .*|.*(Describe|List)\\w*")))
                .isEmpty();
    }

    @Test
    void shouldShowConnectionsAndTheAuditLogOnlyToOperators() throws Exception {
        String token = vault.user("watcher");
        vault.grant("watcher", Operation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER.name());
        await().atMost(PATIENCE)
                .until(() -> vault.send(1, token, "GET", "/cluster", "").startsWith("200"));

        for (String path : List.of("/connections", "/audit", "/audit?after=2_0-0", "/doctor")) {
            assertThat(vault.send(1, token, "GET", path, "")).as(path).startsWith("403");
        }
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(vault.admin("GET", "/audit?event=denial&principal=watcher", ""))
                        .contains("\"resource\":\"cluster\""));
        assertThat(vault.admin("GET", "/connections?q=admin", "")).contains("\"principal\":\"user:admin\"");
    }

    @Test
    void shouldManageAUserFromItsCreationToItsDeletionOverRest() throws Exception {
        String acl =
                "{'items':[{'principal':'Role:clerks','operation':'read','resource_type':'topic','name':'vau','pattern':'prefixed'}]}";
        vault.admin("PUT", "/tenants/shop", "{'topics_max':3}");
        String password = vault.adminInBrowser(
                        "POST", "/users", "{'name':'clerk-ada','roles':['clerks'],'generate_password':true}")
                .replaceAll(".*\"(\\w{32})\".*", "$1");
        String token = vault.adminInBrowser("POST", "/tokens", "{'owner':'clerk-ada','description':'till'}")
                .replaceAll(".*\"token\":\"([^\"]+)\".*", "$1");
        assertThat(vault.send(1, "", "POST", "/session", "{'user':'clerk-ada','password':'" + password + "'}"))
                .startsWith("200");
        assertThat(vault.send(1, token, "GET", "/topics/vault/records", "")).startsWith("403");

        assertThat(vault.send(1, vault.adminToken(), "POST", "/acls", acl.replace("vau", "vau*")))
                .startsWith("400");
        vault.admin("POST", "/acls", acl);
        vault.admin("PATCH", "/quotas", "{'user':'clerk-ada','set':{'request_rate':1000}}");
        await().atMost(PATIENCE)
                .until(() ->
                        vault.send(1, token, "GET", "/topics/vault/records", "").contains(SECRET));
        assertThat(vault.admin("GET", "/users?q=clerk-", ""))
                .contains("\"roles\":[\"clerks\"]", "\"password_login\":true")
                .doesNotContain(password);
        assertThat(vault.admin("GET", "/tokens?q=till", ""))
                .contains("clerk-ada")
                .doesNotContain(token);
        assertThat(vault.admin("GET", "/acls?resource=vault&principal=Role:clerks", ""))
                .contains("\"total\":1");
        assertThat(vault.admin("GET", "/quotas?q=clerk-ada", "")).contains("\"request_rate\":1000");
        assertThat(vault.admin("GET", "/tenants?q=shop", "")).contains("\"topics_max\":3");
        assertThat(vault.admin("GET", "/audit?limit=500", "")).doesNotContain(password, token);

        assertThat(vault.admin("POST", "/acls/delete", acl)).contains("\"deleted\":1");
        vault.admin("PATCH", "/users/clerk-ada", "{'disabled':true}");
        assertThat(vault.send(1, token, "GET", "/session", "")).startsWith("401");
        vault.admin("DELETE", "/users/clerk-ada", "");
        vault.admin("DELETE", "/tenants/shop", "");
        assertThat(vault.admin("GET", "/tokens?q=till", "")).contains("\"total\":0");
    }

    @Test
    void shouldActAsTheCallerOnEveryBrokerUntilTheUserIsDisabled() throws Exception {
        String token = vault.user("reader");
        vault.grant("reader", Operation.READ, ResourceType.TOPIC, VAULT);
        List<Iterator<String>> streams = new ArrayList<>();
        for (int node : List.of(1, 2)) {
            await().atMost(PATIENCE)
                    .until(() -> vault.send(node, token, "GET", "/topics/vault/records", "")
                            .contains(SECRET));
            assertThat(vault.send(node, token, "POST", "/topics/vault/records", "{}"))
                    .startsWith("403")
                    .contains("user:reader");
            streams.add(vault.stream(node, token, "GET", "/events?topic=vault", "")
                    .body()
                    .iterator());
        }

        vault.security()
                .alterUser(AlterUserRequest.newBuilder()
                        .setName("reader")
                        .setDisabled(true)
                        .build());

        streams.forEach(lines -> assertThat(lines)
                .toIterable()
                .contains("event: records")
                .anyMatch(line -> line.contains("UNAUTHENTICATED")));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                Files.readAllLines(vault.broker(1).dataDir().resolve("audit.log")))
                        .anyMatch(line -> line.matches(".*\"security_change\".*\"user:reader\".*"))
                        .anyMatch(line -> line.matches(".*\"session_end\".*\"user:reader\".*\"listener\":\"http\".*"))
                        .noneMatch(line -> line.contains(token)));
    }
}
