package io.gq.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Json;
import io.gq.console.http.Request;
import io.gq.core.NodeId;
import io.gq.core.service.ConfigService;
import io.gq.core.service.Principal;
import io.gq.gateway.Gateway;
import io.gq.gateway.cluster.Backend;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Peers;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DryRunInstanceTest {

    private static final NodeId OTHER = new NodeId(2);

    private final List<String> calls = new ArrayList<>();
    private final RestApi api = RestApi.create(Gateway.of(backend("real")), Gateway.forDryRuns(backend("dry")));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"reset\": [\"a\"], \"dry_run\": true} | dry",
                "{\"set\": null, \"reset\": [\"a\"], \"dry_run\": true} | dry",
                "{\"dry_run\": false, \"dry_run\": true, \"reset\": [\"a\"]} | dry",
                "{\"reset\": [\"a\"], \"dry_run\": false} | real",
                "{\"set\": {\"dry_run\": \"true\"}} | real"
            })
    void shouldServeADryRunWithTheSecondBackend(String body, String expected) {
        api.routes().all().stream()
                .filter(route -> route.method().equals("PATCH") && route.path().equals("/settings"))
                .forEach(route -> route.handler().handle(request(body)).join());

        assertThat(calls).containsExactly(expected);
    }

    @Test
    void shouldForwardOnlyReadsAndHaveThemServedAsDryRuns() {
        Cluster dry = api.dryRuns();
        Call<String, String> read =
                dry.defineRead("read", String.class, new TypeReference<>() {}, (caller, text) -> completedFuture(text));
        Call<String, String> write = dry.defineWrite(
                "write", String.class, new TypeReference<>() {}, (caller, text) -> completedFuture(text));

        assertThatThrownBy(() -> dry.at(OTHER, Principal.ANONYMOUS, write, "a").join())
                .hasMessageContaining("nothing was changed");
        assertThat(dry.at(OTHER, Principal.ANONYMOUS, read, "a").join()).isEqualTo("dry");
        assertThat(calls).containsExactly("read");
    }

    private static Request request(String body) {
        return (Request) Proxy.newProxyInstance(
                Request.class.getClassLoader(),
                new Class<?>[] {Request.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "content" -> body.getBytes(UTF_8);
                    case "query" -> null;
                    case "principal" ->
                        ((Request) self).asksForDryRun() ? Principal.ANONYMOUS.inDryRun() : Principal.ANONYMOUS;
                    default -> InvocationHandler.invokeDefault(self, method, arguments);
                });
    }

    /** Its settings ignore whether a change is only to be validated. */
    private Backend backend(String name) {
        ConfigService careless = new ConfigService() {
            @Override
            public CompletableFuture<List<BrokerSettings>> describe(Principal principal, Set<NodeId> nodes) {
                return completedFuture(List.of());
            }

            @Override
            public CompletableFuture<List<BrokerSettings>> alter(
                    Principal principal, Set<NodeId> nodes, Change change) {
                calls.add(name);
                return describe(principal, nodes);
            }
        };
        return new Backend(
                null,
                null,
                null,
                null,
                null,
                careless,
                null,
                null,
                null,
                null,
                new OtherBroker(),
                Runnable::run,
                Runnable::run,
                null,
                null,
                null,
                null);
    }

    /** Responds with the instance that would serve the call. */
    private final class OtherBroker implements Peers {

        @Override
        public NodeId self() {
            return new NodeId(1);
        }

        @Override
        public List<NodeId> brokers() {
            return List.of(self(), OTHER);
        }

        @Override
        public boolean reachable(NodeId node) {
            return true;
        }

        @Override
        public CompletableFuture<byte[]> forward(
                NodeId node, Principal principal, String call, byte[] argument, Duration timeout) {
            calls.add(call);
            return completedFuture(Json.write(api.cluster(principal).equals(api.dryRuns()) ? "dry" : "real"));
        }
    }
}
