package io.gq.broker.tiering;

import io.gq.broker.tiering.MarkerObjects.Written;
import io.gq.broker.tiering.StoreGuard.Comparison;
import io.gq.broker.tiering.StoreGuard.Standing;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.TieringImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.partition.tier.TierMetrics;
import io.gq.proto.v1.ChangeTiering;
import io.gq.proto.v1.MarkerRenewal;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a broker check the marker in every interval, and the controller's leader renew it. Another broker takes over while that leader does not,
 * for example because it alone lacks the store. A renewal is logged before it is written, so the store is never ahead of the cluster that owns
 * it, and any broker can complete the write.
 */
final class MarkerRenewer {

    private static final Logger LOG = LoggerFactory.getLogger(MarkerRenewer.class);

    private final MarkerObjects markers;
    private final StoreGuard guard;
    private final StoreKeeper.Environment env;

    private long dueNs;
    private boolean failing;
    private @Nullable MarkerRenewal lastProposed;

    MarkerRenewer(MarkerObjects markers, StoreGuard guard, StoreKeeper.Environment env) {
        this.markers = markers;
        this.guard = guard;
        this.env = env;
        this.dueNs = env.nanoClock().getAsLong();
    }

    static MarkerRenewal following(Written previous, UUID random, Duration interval) {
        return MarkerRenewal.newBuilder()
                .setGeneration(previous.generation() + 1)
                .setToken(random.getMostSignificantBits() ^ random.getLeastSignificantBits())
                .setPreviousToken(previous.token())
                .setIntervalMs(interval.toMillis())
                .build();
    }

    /** Waits for the store and for the controller. Call it every second; calls must not overlap. */
    void run(boolean leadsController) {
        ClusterImage image = env.images().get();
        long nowNs = env.nanoClock().getAsLong();
        boolean renewable = image.featureLevel() >= Feature.MARKER_RENEWAL.level();
        boolean overdue = renewable && guard.renewalOverdue();
        if (image.tiering().marker().isEmpty()) {
            guard.clear();
        } else if (nowNs - dueNs >= 0 || overdue) {
            try {
                Comparison found = guard.watch();
                if (found.standing().matches() && guard.mayRenew()) {
                    boolean renewedLast = found.tiering().renewal().equals(lastProposed);
                    if (renewable && (leadsController || overdue || renewedLast)) {
                        renew(found);
                    }
                    if (!guard.mismatched()) { // otherwise the next run ends the alert
                        // A little early, so that the jitter of the calls does not skip one.
                        dueNs = nowNs + guard.interval().minusMillis(500).toNanos();
                    }
                }
                failing = false;
            } catch (IOException | RuntimeException e) {
                if (!failing) {
                    LOG.warn("tiering cannot check or renew the marker, and retries cause=\"{}\"", e.toString());
                }
                failing = true;
            }
        }
    }

    private void renew(Comparison found) throws IOException {
        TieringImage tiering = found.tiering();
        MarkerRenewal latest = tiering.renewal();
        if (found.standing() == Standing.PENDING) {
            write(tiering.marker(), latest);
        }
        MarkerRenewal next = following(
                new Written(latest.getGeneration(), latest.getToken()),
                env.ids().get(),
                guard.interval());
        lastProposed = next;
        try {
            env.propose().accept(ChangeTiering.newBuilder().setRenewMarker(next).build());
        } catch (CompletionException e) {
            if (e.getCause() instanceof BrokerException rejection && rejection.code() == ErrorCode.INVALID_REQUEST) {
                return; // another broker was faster
            }
            throw e;
        }
        write(tiering.marker(), next);
    }

    private void write(String marker, MarkerRenewal renewal) throws IOException {
        try {
            guard.checkMarked(); // the directory may have been unmounted since the comparison
            markers.write(marker, renewal);
        } catch (IOException e) {
            env.metrics().failed(TierMetrics.Operation.UPLOAD);
            throw e;
        }
    }
}
