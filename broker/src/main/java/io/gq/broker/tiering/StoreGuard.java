package io.gq.broker.tiering;

import io.gq.broker.tiering.MarkerObjects.Written;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.TieringImage;
import io.gq.core.Feature;
import io.gq.partition.leader.tier.StoreClaim;
import io.gq.proto.v1.MarkerRenewal;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this broker may change the store, by comparing the store's marker with the controller's log. A copy of the disks or of the
 * store passes that comparison until the next renewal, so the broker also needs to have seen a recent one. After its start, it is on probation
 * until its cluster renews the marker, which it may do itself once no other cluster has done so for a few intervals. Thread-safe.
 */
final class StoreGuard implements StoreClaim {

    /** A marker that is not renewed for this many intervals is no longer in use. */
    static final int QUIET_INTERVALS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(StoreGuard.class);
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofSeconds(10);
    private static final int PROBATION_INTERVALS = 3;
    private static final int COMPARISONS_MAX = 3;

    /** How long a renewal permits changes. It does not shrink with the interval, because an election of the controller takes as long. */
    private static final Duration VALIDITY = INTERVAL_MAX.multipliedBy(3);

    private static final String NOT_RENEWED = "the marker has not been renewed for " + VALIDITY.toSeconds()
            + " s; check that the controller has a leader, and that the brokers may overwrite objects in the store";

    /** How the store's marker relates to the controller's log. */
    enum Standing {
        CURRENT,
        /** The latest renewal is logged, and the store has the one before it. */
        PENDING,
        UNMARKED,
        /** The store has returned to an earlier state. */
        OLDER,
        /** The store has a renewal that this cluster has not logged. */
        NEWER;

        boolean matches() {
            return this == CURRENT || this == PENDING;
        }
    }

    record Comparison(TieringImage tiering, Standing standing) {}

    /** The latest renewal or adoption, and since when this broker has waited for the next one. */
    private record Observed(TieringImage tiering, int featureLevel, long sinceNs, boolean sinceStart) {

        boolean isCurrentIn(ClusterImage image) {
            TieringImage now = image.tiering();
            return now.marker().equals(tiering.marker())
                    && now.renewal().equals(tiering.renewal())
                    && now.adoptedMs() == tiering.adoptedMs()
                    && image.featureLevel() == featureLevel;
        }

        boolean needsRenewals() {
            return featureLevel >= Feature.MARKER_RENEWAL.level();
        }
    }

    private final MarkerObjects markers;
    private final Supplier<ClusterImage> latestImage;
    private final LongSupplier nanoClock;
    private final Duration interval;

    private volatile @Nullable Observed observed;
    private volatile boolean uncontested;
    private volatile boolean mismatched;
    private volatile String problem = "";

    /** Only for {@link #watch}. */
    private @Nullable Long matchingSinceNs;

    /** @param latestImage waits for an image with every change that the controller has committed */
    StoreGuard(
            MarkerObjects markers, Supplier<ClusterImage> latestImage, LongSupplier nanoClock, Duration deletionDelay) {
        this.markers = markers;
        this.latestImage = latestImage;
        this.nanoClock = nanoClock;
        // A copy's probation should end before its first deletion is due.
        this.interval = Duration.ofMillis(
                Math.max(INTERVAL_MIN.toMillis(), Math.min(INTERVAL_MAX.toMillis(), deletionDelay.toMillis() / 5)));
    }

    /** How often this broker renews or checks the marker. */
    Duration interval() {
        return interval;
    }

    /** How long another copy of the cluster may take to renew the marker, since its settings may differ. */
    Duration longestInterval() {
        long loggedMs = markers.images().get().tiering().renewal().getIntervalMs();
        return Duration.ofMillis(Math.max(interval.toMillis(), loggedMs));
    }

    /** Receives the images from the first one on that has everything which was logged before this broker started. */
    void onImage(ClusterImage image) {
        Observed last = observed;
        if (last == null || !last.isCurrentIn(image)) {
            observed = new Observed(image.tiering(), image.featureLevel(), nanoClock.getAsLong(), last == null);
        }
    }

    /** Whether the broker that renews the marker has missed its turn. */
    boolean renewalOverdue() {
        Observed last = observed;
        return last != null
                && nanoClock.getAsLong() - last.sinceNs() >= longestInterval().toNanos() * 3 / 2;
    }

    /** Whether this cluster has not renewed the marker for so long that none of its running brokers can have the current store. */
    boolean renewalsStopped() {
        Observed last = observed;
        if (last == null) {
            return false;
        }
        // The other brokers may have started together with this one, and renew nothing during their probation.
        int intervals = QUIET_INTERVALS + (last.sinceStart() ? PROBATION_INTERVALS : 0);
        return nanoClock.getAsLong() - last.sinceNs()
                >= intervals * longestInterval().toNanos();
    }

    boolean onProbation() {
        Observed last = observed;
        return last == null || (last.sinceStart() && last.needsRenewals());
    }

    boolean mayRenew() {
        return uncontested || !onProbation();
    }

    /** Whether the latest renewal no longer permits changes. */
    private boolean expired() {
        Observed last = observed;
        return last != null && last.needsRenewals() && nanoClock.getAsLong() - last.sinceNs() >= VALIDITY.toNanos();
    }

    /** Why the latest {@link #watch} found that this broker cannot change the store; empty if it found nothing. */
    String problem() {
        return problem;
    }

    /** Whether that problem is a marker that does not match or is not renewed, as opposed to a failure of the store. */
    boolean mismatched() {
        return mismatched;
    }

    /** Compares the marker, and records the result. Calls must not overlap. */
    Comparison watch() throws IOException {
        long startNs = nanoClock.getAsLong();
        Long sinceNs = matchingSinceNs;
        matchingSinceNs = null; // during an outage, the original could not have renewed the marker either
        Comparison found;
        try {
            found = compare();
        } catch (IOException e) {
            problem = "The marker cannot be checked: " + e.getMessage();
            throw e;
        }
        if (!found.standing().matches()) {
            suspend(describe(found));
            return found;
        }
        matchingSinceNs = sinceNs == null ? startNs : sinceNs;
        long matchingNs = startNs - matchingSinceNs;
        Duration probation = longestInterval().multipliedBy(PROBATION_INTERVALS);
        if (matchingNs >= probation.toNanos()) {
            uncontested = true;
        }
        // A renewal that follows a probation or an outage of the store is not late.
        if (matchingNs
                        >= VALIDITY.plus(onProbation() ? probation : Duration.ZERO)
                                .toNanos()
                && expired()) {
            suspend(NOT_RENEWED);
        } else {
            clear();
        }
        return found;
    }

    private void suspend(String reason) {
        String cause = "Nothing is uploaded, evicted or deleted, because " + reason + ".";
        if (!cause.equals(problem)) {
            LOG.warn("tiering is suspended cause=\"{}\"", cause);
        }
        problem = cause;
        mismatched = true;
    }

    /** Also for a cluster that no longer has a marker. */
    void clear() {
        if (mismatched) {
            LOG.info("tiering is no longer suspended");
        }
        mismatched = false;
        problem = "";
    }

    @Override
    public void check() throws IOException {
        boolean waits = onProbation();
        Comparison found = compare();
        if (!found.standing().matches()) {
            throw new IOException(describe(found));
        }
        if (waits) {
            throw new IOException("broker " + markers.node()
                    + " has just started, and waits to see whether another copy of the cluster uses the store");
        }
        if (expired()) {
            throw new IOException(NOT_RENEWED);
        }
    }

    /** Fails unless this is the cluster's store, in whichever state. That is enough for reading. */
    void checkMarked() throws IOException {
        TieringImage tiering = markers.images().get().tiering();
        if (tiering.marker().isEmpty() || !markers.exists(tiering.marker())) {
            throw new IOException(describe(new Comparison(tiering, Standing.UNMARKED)));
        }
    }

    @Override
    public long adoptedMs() {
        return markers.images().get().tiering().adoptedMs();
    }

    /** A mismatch counts only if the controller has logged nothing that explains it. */
    Comparison compare() throws IOException {
        TieringImage tiering = markers.images().get().tiering();
        for (int i = 0; i < COMPARISONS_MAX; i++) {
            Standing standing = standing(tiering.marker(), tiering.renewal());
            TieringImage latest = standing == Standing.NEWER
                    ? confirmed()
                    : markers.images().get().tiering();
            if (standing.matches() || latest.equals(tiering)) {
                return new Comparison(tiering, standing);
            }
            tiering = latest;
        }
        throw new IOException("the marker was renewed faster than broker " + markers.node() + " could read it");
    }

    private TieringImage confirmed() throws IOException {
        try {
            return latestImage.get().tiering();
        } catch (RuntimeException e) {
            throw new IOException("the controller has not confirmed the latest renewal of the marker: " + e, e);
        }
    }

    private Standing standing(String marker, MarkerRenewal logged) throws IOException {
        if (marker.isEmpty() || !markers.exists(marker)) {
            return Standing.UNMARKED;
        }
        long generation = logged.getGeneration();
        Written stored = markers.read(marker, generation);
        if (markers.read(marker, generation + 1).generation() > generation) {
            return Standing.NEWER;
        }
        if (stored.generation() >= generation) {
            return stored.equals(new Written(generation, logged.getToken())) ? Standing.CURRENT : Standing.NEWER;
        }
        Written before = markers.read(marker, generation - 1);
        if (before.equals(new Written(generation - 1, logged.getPreviousToken()))) {
            return Standing.PENDING;
        }
        return before.generation() < generation - 1 ? Standing.OLDER : Standing.NEWER;
    }

    private String describe(Comparison found) {
        String marker = found.tiering().marker();
        if (marker.isEmpty()) {
            return "the controller has not marked the store yet";
        }
        String location = markers.locationOf(marker);
        return switch (found.standing()) {
            case CURRENT, PENDING -> "the marker " + location + " is current";
            case UNMARKED ->
                "broker " + markers.node() + " does not find the cluster's marker " + location
                        + "; check that its tiering.location is mounted, and is the same on all brokers";
            case OLDER ->
                "the marker " + location + " is outdated, so the store is an earlier copy; correct the tiering.location"
                        + " of broker " + markers.node() + ", or run gq-admin adopt-store to continue with this copy";
            case NEWER ->
                "the marker " + location + " was renewed without this cluster, so its disks are an earlier copy;"
                        + " stop it, or run gq-admin adopt-store if it is meant to replace the original";
        };
    }
}
