package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.NodeId;
import io.gq.core.service.ConfigService;
import io.gq.gateway.cluster.Problem;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Shows broker settings, and changes them at run time. */
record SettingsResource(ConfigService config) {

    private record Change(
            @Nullable Map<String, String> set, @Nullable Set<String> reset, boolean dryRun) {}

    private record BrokerSettings(
            int broker,
            List<ConfigService.Setting> settings,
            @Nullable Problem error) {}

    void register(Routes routes) {
        routes.get(
                "/settings",
                request ->
                        config.describe(request.principal(), brokers(request)).thenApply(SettingsResource::page),
                "broker");
        routes.change("PATCH", "/settings", this::alter, "broker");
    }

    private CompletableFuture<?> alter(Request request) {
        Change body = request.body(Change.class);
        var change = new ConfigService.Change(
                requireNonNullElse(body.set(), Map.of()), requireNonNullElse(body.reset(), Set.of()), body.dryRun());
        return config.alter(request.principal(), brokers(request), change).thenApply(SettingsResource::page);
    }

    private static Set<NodeId> brokers(Request request) {
        String broker = request.query("broker");
        return broker == null
                ? Set.of()
                : Set.of(new NodeId((int) Inputs.number("broker", broker, 1, Integer.MAX_VALUE)));
    }

    private static Page<BrokerSettings> page(List<ConfigService.BrokerSettings> brokers) {
        return Page.of(brokers.stream()
                .map(broker -> new BrokerSettings(
                        broker.node().value(),
                        broker.settings(),
                        broker.error() == null ? null : Problem.of(broker.error())))
                .toList());
    }
}
