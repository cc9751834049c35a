package io.gq.broker.tiering;

import io.gq.broker.tiering.StoreGuard.Comparison;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.objects.ObjectStore;
import io.gq.proto.v1.AdoptStoreRequest;
import io.gq.proto.v1.AdoptStoreResponse;
import io.gq.proto.v1.ChangeTiering;
import io.gq.proto.v1.StoreAdoption;
import io.gq.proto.v1.StoreStatus;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Makes this broker's store the cluster's current one, whatever its marker shows. Works on any broker, and may be repeated. Thread-safe. */
public final class StoreAdopter {

    private final MarkerObjects markers;
    private final StoreGuard guard;
    private final Environment env;

    /** @param images fails while the broker's metadata may be stale */
    record Environment(
            Supplier<ClusterImage> images,
            Function<ChangeTiering, CompletableFuture<?>> propose,
            Supplier<UUID> ids,
            InstantSource clock) {}

    StoreAdopter(MarkerObjects markers, StoreGuard guard, Environment env) {
        this.markers = markers;
        this.guard = guard;
        this.env = env;
    }

    /** Waits for the store. A dry run fails like the real one. */
    public CompletableFuture<AdoptStoreResponse> run(AdoptStoreRequest request) {
        checkCluster(env.images().get());
        try {
            Comparison found = guard.compare();
            StoreStatus status = status(found);
            checkApproved(request, status, found);
            checkCurrentStoreLost(found);
            List<ObjectStore.Entry> stored = markers.list(MarkerObjects.PREFIX);
            if (!found.standing().matches() || guard.onProbation()) {
                checkUnused(stored);
            }
            AdoptStoreResponse response =
                    AdoptStoreResponse.newBuilder().setStore(status).build();
            return request.getValidateOnly()
                    ? CompletableFuture.completedFuture(response)
                    : adopt(found, stored).thenApply(adopted -> response);
        } catch (IOException e) {
            throw new BrokerException(ErrorCode.NOT_READY, "The object store cannot be adopted: " + e.getMessage(), e);
        }
    }

    private void checkCluster(ClusterImage image) {
        int level = Feature.MARKER_RENEWAL.level();
        if (image.featureLevel() < level) {
            throw new BrokerException(
                    ErrorCode.UPGRADE_UNFINISHED,
                    "Adopting the store needs feature level " + level
                            + "; run gq-admin finalize-upgrade once every broker is upgraded.");
        }
        if (image.tiering().topics().isEmpty()) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "The cluster has no tiered topic, so there is no store to adopt.");
        }
        if (markers.configured() == null) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG, "Broker " + markers.node() + " has no tiering.location.");
        }
    }

    private StoreStatus status(Comparison found) throws IOException {
        return StoreStatus.newBuilder()
                .setLocation(markers.store().locationOf(""))
                .setState(
                        switch (found.standing()) {
                            case CURRENT, PENDING -> "current";
                            case UNMARKED -> "unmarked";
                            case OLDER -> "older";
                            case NEWER -> "newer";
                        })
                .build();
    }

    /** A store that is current passes, because the request may be a retry. */
    private static void checkApproved(AdoptStoreRequest request, StoreStatus status, Comparison found) {
        StoreStatus approved = request.getApproved();
        if (request.hasApproved()
                && !(approved.getLocation().equals(status.getLocation())
                        && (approved.getState().equals(status.getState())
                                || found.standing().matches()))) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "The plan was for " + approved.getLocation() + " (" + approved.getState() + "), but the store is "
                            + status.getLocation() + " (" + status.getState()
                            + "). Nothing was changed; review it again.");
        }
    }

    /** If only this broker lacks the current store, it would upload where no other broker reads, and then evict on all replicas. */
    private void checkCurrentStoreLost(Comparison found) {
        boolean behind =
                found.standing() == StoreGuard.Standing.UNMARKED || found.standing() == StoreGuard.Standing.OLDER;
        if (behind && !guard.renewalsStopped()) {
            throw new BrokerException(
                    ErrorCode.NOT_READY,
                    "Other brokers may still use the current store, which broker " + markers.node()
                            + " lacks. Check its tiering.location and its mount. If all brokers lack that store, try"
                            + " again in a minute.");
        }
    }

    /** The sweeps that follow an adoption would delete the objects of a cluster that still runs. */
    private void checkUnused(List<ObjectStore.Entry> stored) {
        Duration quiet = guard.longestInterval().multipliedBy(StoreGuard.QUIET_INTERVALS);
        for (ObjectStore.Entry entry : stored) {
            if (Duration.between(entry.modified(), env.clock().instant()).abs().compareTo(quiet) < 0) {
                throw new BrokerException(
                        ErrorCode.NOT_READY,
                        "The store's marker was written within the last " + quiet.toSeconds()
                                + " s, so another copy of the cluster may still use the store. Stop that copy, or give"
                                + " this cluster its own copy of the store.");
            }
        }
    }

    private CompletableFuture<?> adopt(Comparison found, List<ObjectStore.Entry> stored) throws IOException {
        String logged = found.tiering().marker();
        String marker = logged.isEmpty() ? MarkerObjects.PREFIX + env.ids().get() : logged;
        if (found.standing() == StoreGuard.Standing.UNMARKED) {
            markers.put(marker);
        }
        for (ObjectStore.Entry entry : stored) {
            if (!entry.name().startsWith(markers.root() + marker)) {
                markers.store().delete(entry.name()); // it would keep another copy of the cluster current
            }
        }
        StoreAdoption.Builder adoption = StoreAdoption.newBuilder().setMarker(marker);
        if (!found.standing().matches()) {
            // The store has the renewal before this one, so it is completed like any other.
            adoption.setRenewal(MarkerRenewer.following(
                            markers.latest(marker), env.ids().get(), guard.interval()))
                    .setReplacedToken(found.tiering().renewal().getToken());
        }
        return env.propose()
                .apply(ChangeTiering.newBuilder().setAdoptStore(adoption).build());
    }
}
