package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.quota.TenantUsage;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.SecurityAdminService;
import io.gq.core.security.Tenant;
import io.gq.core.service.Identity;
import io.gq.gateway.cluster.Cluster;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Manages quotas and tenants. */
record LimitsResource(Cluster cluster) {

    record QuotaView(
            @Nullable String user,
            @Nullable String clientId,
            @Nullable String ip,
            Map<String, Double> limits,
            String currentId) {
        static QuotaView of(Quota quota) {
            return new QuotaView(
                    quota.entity().user(),
                    quota.entity().clientId(),
                    quota.entity().ip(),
                    quota.limits(),
                    Identity.ofQuota(quota).id());
        }

        String key() {
            return Stream.of(user, clientId, ip)
                    .map(part -> requireNonNullElse(part, ""))
                    .collect(Collectors.joining("\t"));
        }
    }

    private record QuotaChange(
            @Nullable String user,
            @Nullable String clientId,
            @Nullable String ip,
            @Nullable Map<String, Double> set,
            @Nullable Set<String> unset,
            boolean dryRun) {}

    private record TenantLimits(int topicsMax, int partitionsMax, long bytesMax) {}

    private record TenantView(
            String name,
            String currentId,
            int topicsMax,
            int partitionsMax,
            long bytesMax,
            int topics,
            int partitions,
            long bytes) {}

    void register(Routes routes) {
        routes.get(
                "/quotas",
                request -> completedFuture(Page.byName(
                        request,
                        admin().quotas(request.principal()).stream()
                                .map(QuotaView::of)
                                .toList(),
                        QuotaView::key)),
                "limit",
                "after",
                "q");
        routes.change("PATCH", "/quotas", this::alterQuota, Request.EXPECTED_ID);
        routes.get(
                "/tenants",
                request -> completedFuture(Page.byName(
                        request,
                        admin().tenants(request.principal()).stream()
                                .map(this::view)
                                .toList(),
                        TenantView::name)),
                "limit",
                "after",
                "q",
                "sort");
        routes.change("PUT", "/tenants/{tenant}", this::putTenant, Request.EXPECTED_ID);
        routes.change(
                "DELETE",
                "/tenants/{tenant}",
                request -> admin().deleteTenant(
                                request.expecting(Identity.Kind.TENANT, request.path("tenant")),
                                request.path("tenant")),
                Request.EXPECTED_ID);
    }

    private SecurityAdminService admin() {
        return cluster.backend().security().admin();
    }

    private CompletableFuture<?> alterQuota(Request request) {
        QuotaChange body = request.body(QuotaChange.class);
        Map<String, Double> set = requireNonNullElse(body.set(), Map.of());
        Set<String> unset = requireNonNullElse(body.unset(), Set.of());
        Inputs.check(!set.isEmpty() || !unset.isEmpty(), "Send at least one limit in set or unset.");
        QuotaEntity entity = new QuotaEntity(body.user(), body.clientId(), body.ip());
        return admin().alterQuota(
                        request.expecting(Identity.Kind.QUOTA, Identity.quotaName(entity)),
                        entity,
                        set,
                        unset,
                        body.dryRun());
    }

    private CompletableFuture<?> putTenant(Request request) {
        TenantLimits body = request.body(TenantLimits.class);
        Tenant tenant = new Tenant(request.path("tenant"), body.topicsMax(), body.partitionsMax(), body.bytesMax());
        return admin().putTenant(request.expecting(Identity.Kind.TENANT, tenant.name()), tenant)
                .thenApply(done -> view(tenant));
    }

    private TenantView view(Tenant tenant) {
        TenantUsage usage = cluster.backend().operations().usage(tenant);
        return new TenantView(
                tenant.name(),
                admin().idOf(Identity.Kind.TENANT, tenant.name()),
                tenant.topicsMax(),
                tenant.partitionsMax(),
                tenant.bytesMax(),
                usage.topics(),
                usage.partitions(),
                usage.bytes());
    }
}
