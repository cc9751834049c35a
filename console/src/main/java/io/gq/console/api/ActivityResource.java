package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.NodeId;
import io.gq.core.activity.AuditFilter;
import io.gq.core.activity.AuditPage;
import io.gq.core.activity.AuditSlice;
import io.gq.core.activity.ConnectionDescription;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Texts;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the connections of clients, and reads the audit log. */
final class ActivityResource {

    private record AuditQuery(AuditFilter filter, Map<Integer, String> positions, int limit) {}

    /** Each broker filters, and returns only what one page can need. */
    private record ConnectionQuery(String text, @Nullable String topic, String after, int limit) {}

    private record Connections(List<ConnectionDescription> first, long total) {}

    private final Cluster cluster;
    private final Call<ConnectionQuery, Connections> connections;
    private final Call<AuditQuery, AuditSlice> audit;

    ActivityResource(Cluster cluster) {
        this.cluster = cluster;
        connections = cluster.defineRead(
                "connections.list", ConnectionQuery.class, new TypeReference<>() {}, this::localConnections);
        audit = cluster.defineRead("audit.read", AuditQuery.class, new TypeReference<>() {}, this::localAudit);
    }

    void register(Routes routes) {
        routes.get("/connections", this::connections, "limit", "after", "q", "topic");
        routes.get("/audit", this::audit, "limit", "after", "q", "event", "principal", "since_ms");
    }

    private CompletableFuture<?> connections(Request request) {
        ConnectionQuery query = new ConnectionQuery(
                request.query("q", ""), request.query("topic"), request.query("after", ""), request.limit());
        return cluster.gather(request.principal(), connections, query)
                .thenApply(gathered -> Page.first(
                                gathered.results().values().stream()
                                        .flatMap(found -> found.first().stream())
                                        .sorted(Comparator.comparing(ActivityResource::key)),
                                query.limit(),
                                false,
                                ActivityResource::key)
                        .withTotal(gathered.results().values().stream()
                                .mapToLong(Connections::total)
                                .sum())
                        .withUnavailableBrokers(gathered.unavailable()));
    }

    private CompletableFuture<Connections> localConnections(Principal principal, ConnectionQuery query) {
        List<ConnectionDescription> matches = cluster.backend().activity().connections(principal).stream()
                .filter(open -> query.topic() == null || open.producesTo().contains(query.topic()))
                .filter(open -> Stream.of(open.principal(), open.address(), open.client(), open.protocol())
                        .anyMatch(field -> Page.contains(field, query.text())))
                .toList();
        return completedFuture(new Connections(
                matches.stream()
                        .filter(open -> key(open).compareTo(query.after()) > 0)
                        .sorted(Comparator.comparing(ActivityResource::key))
                        .limit(query.limit() + 1L)
                        .toList(),
                matches.size()));
    }

    /** Sorts oldest first. */
    private static String key(ConnectionDescription open) {
        return open.openedMs() + "_" + open.broker() + "_" + open.listener() + "_" + open.address() + "_" + open.port();
    }

    private CompletableFuture<?> audit(Request request) {
        AuditFilter filter = new AuditFilter(
                request.query("event", ""),
                request.query("principal", ""),
                request.query("q", ""),
                request.number("since_ms", 0, Long.MAX_VALUE));
        Map<Integer, String> positions = AuditPage.positions(
                request.query("after", ""),
                cluster.backend().peers().brokers().stream().map(NodeId::value).toList());
        return cluster.gather(request.principal(), audit, new AuditQuery(filter, positions, request.limit()))
                .thenApply(gathered -> {
                    Map<Integer, AuditSlice> slices = new HashMap<>();
                    gathered.results().forEach((node, slice) -> slices.put(node.value(), slice));
                    AuditPage page = AuditPage.merge(positions.keySet(), slices, request.limit());
                    return new Page<>(page.entries(), Texts.orNull(page.next()), null, null, page.unavailableBrokers());
                });
    }

    /** A broker without a position has been read to its end. */
    private CompletableFuture<AuditSlice> localAudit(Principal principal, AuditQuery query) {
        String position = query.positions().get(cluster.self().value());
        return position == null
                ? completedFuture(new AuditSlice("", List.of(), "", 0))
                : cluster.backend().activity().audit(principal, query.filter(), position, query.limit());
    }
}
