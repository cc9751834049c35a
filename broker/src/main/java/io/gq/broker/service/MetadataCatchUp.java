package io.gq.broker.service;

import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.image.ClusterImage;
import io.gq.core.service.MetadataStatus;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Lets a request wait briefly for the latest metadata. Thread-safe. */
public final class MetadataCatchUp {

    /** Enough for a broker that was paused to find the controller's leader, and well below the clients' timeouts. */
    private static final Duration WAIT = Duration.ofSeconds(1);

    /** After a wait has failed, requests make one short attempt, so that an outage does not slow down its diagnosis. */
    private static final Duration WAIT_IN_OUTAGE = Duration.ofMillis(200);

    private static final Duration OUTAGE = Duration.ofSeconds(10);
    private static final Duration BACKOFF = Duration.ofMillis(50);

    private final ImageHolder images;
    private final Supplier<CompletableFuture<ClusterImage>> latest;
    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private volatile long outageEndNs;

    /** @param latest completes with an image that has every acknowledged change, or fails */
    public MetadataCatchUp(
            ImageHolder images,
            Supplier<CompletableFuture<ClusterImage>> latest,
            Scheduler scheduler,
            LongSupplier nanoTime) {
        this.images = images;
        this.latest = latest;
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.outageEndNs = nanoTime.getAsLong();
    }

    /** Never fails. */
    public CompletableFuture<MetadataStatus> confirm() {
        long version = images.image().version();
        boolean outage = outageEndNs - nanoTime.getAsLong() > 0;
        CompletableFuture<ClusterImage> confirmed = new CompletableFuture<>();
        Scheduler.Cancellable timer = scheduler.after(outage ? WAIT_IN_OUTAGE : WAIT, () -> confirmed.cancel(false));
        attempt(confirmed, !outage);
        return confirmed.handle((image, failure) -> {
            timer.cancel();
            if (failure == null) {
                return image.version() == version ? MetadataStatus.CURRENT : MetadataStatus.CAUGHT_UP;
            }
            if (!outage) {
                outageEndNs = nanoTime.getAsLong() + OUTAGE.toNanos();
            }
            return images.isCurrent() ? MetadataStatus.LAST_KNOWN : MetadataStatus.REPLAYING;
        });
    }

    private void attempt(CompletableFuture<ClusterImage> confirmed, boolean retries) {
        var unused = latest.get().whenComplete((image, failure) -> {
            if (failure == null) {
                outageEndNs = nanoTime.getAsLong();
                confirmed.complete(image);
            } else if (retries && !confirmed.isDone()) {
                scheduler.after(BACKOFF, () -> attempt(confirmed, true));
            } else {
                confirmed.completeExceptionally(failure);
            }
        });
    }
}
