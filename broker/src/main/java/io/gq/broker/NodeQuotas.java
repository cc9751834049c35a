package io.gq.broker;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metrics.QuotaMeters;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.scaling.BrokerReports;
import io.gq.broker.service.TenantStorage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.SecurityImage;
import io.gq.core.quota.Quotas;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Keeps a broker's rate limiters and its view of the tenants' storage up to date. Thread-safe. */
final class NodeQuotas {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration EVICTION_INTERVAL = Duration.ofSeconds(5);

    private final ImageHolder images;
    private final BrokerReports reports;
    private final Quotas rates;
    private final TenantStorage tenants;
    private final AtomicBoolean collecting = new AtomicBoolean();
    private @Nullable SecurityImage applied;

    NodeQuotas(BrokerRuntime runtime, ImageHolder images, TenantStorage tenants, BrokerReports reports) {
        this.images = images;
        this.tenants = tenants;
        this.reports = reports;
        rates = new Quotas(runtime.nanoClock(), (key, user) -> QuotaMeters.of(runtime.metrics(), key, user));
        QuotaMeters.register(runtime.metrics(), () -> images.image().security().tenants(), tenants::usage);
        images.onImage(image -> follow());
        runtime.scheduler().every(EVICTION_INTERVAL, rates::evictIdle);
        runtime.scheduler().every(REPORT_INTERVAL, this::collectSizes);
    }

    Quotas rates() {
        return rates;
    }

    TenantStorage tenants() {
        return tenants;
    }

    private synchronized void follow() {
        ClusterImage image = images.image();
        if (image.security() != applied) {
            applied = image.security();
            rates.update(applied.quotas());
        }
        tenants.update(image, Map.of());
    }

    private void collectSizes() {
        ClusterImage image = images.image();
        if (image.security().tenants().isEmpty() || !images.isCurrent() || !collecting.compareAndSet(false, true)) {
            return;
        }
        var unused = reports.totalSizes(image)
                .thenAccept(sizes -> {
                    synchronized (this) {
                        tenants.update(images.image(), sizes);
                    }
                })
                .whenComplete((done, failure) -> collecting.set(false));
    }
}
