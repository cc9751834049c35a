package io.gq.broker.metrics;

import io.gq.broker.metrics.BrokerMetrics.Labelled;
import io.gq.core.quota.QuotaKey;
import io.gq.core.quota.RateLimiter;
import io.gq.core.quota.TenantUsage;
import io.gq.core.security.Tenant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The meters of quotas and tenants. Client ids and addresses are not labels, because clients choose them. */
public final class QuotaMeters {
    private QuotaMeters() {}

    public static RateLimiter.Metrics of(BrokerMetrics metrics, QuotaKey key, String user) {
        Map<String, String> labels = Map.of("quota", key.label(), "user", user);
        LongConsumer used =
                metrics.counter("gq_quota_used", "Bytes, requests or connections charged to a quota", labels);
        LongConsumer throttled =
                metrics.counter("gq_quota_throttled", "Requests that a quota delayed or rejected", labels);
        return new RateLimiter.Metrics() {
            @Override
            public void charged(long amount) {
                used.accept(amount);
            }

            @Override
            public void throttled() {
                throttled.accept(1);
            }
        };
    }

    public static void register(
            BrokerMetrics metrics, Supplier<List<Tenant>> tenants, Function<Tenant, TenantUsage> usage) {
        metrics.gauges(
                "gq_tenant_usage",
                "Topics, partitions or bytes of a tenant in the whole cluster",
                () -> series(tenants.get(), usage));
        metrics.gauges(
                "gq_tenant_limit",
                "Limits of a tenant on topics, partitions or bytes; absent if unlimited",
                () -> series(
                                tenants.get(),
                                tenant ->
                                        new TenantUsage(tenant.topicsMax(), tenant.partitionsMax(), tenant.bytesMax()))
                        .stream()
                        .filter(limit -> limit.value() > 0)
                        .toList());
    }

    private static List<Labelled> series(List<Tenant> tenants, Function<Tenant, TenantUsage> values) {
        List<Labelled> series = new ArrayList<>();
        for (Tenant tenant : tenants) {
            TenantUsage value = values.apply(tenant);
            series.add(new Labelled(Map.of("tenant", tenant.name(), "resource", "topics"), value.topics()));
            series.add(new Labelled(Map.of("tenant", tenant.name(), "resource", "partitions"), value.partitions()));
            series.add(new Labelled(Map.of("tenant", tenant.name(), "resource", "bytes"), (double) value.bytes()));
        }
        return series;
    }
}
