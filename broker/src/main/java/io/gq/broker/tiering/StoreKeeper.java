package io.gq.broker.tiering;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.TieringImage;
import io.gq.controller.image.Wire;
import io.gq.core.Feature;
import io.gq.core.TopicId;
import io.gq.partition.tier.PartitionObjects;
import io.gq.partition.tier.TierMetrics;
import io.gq.proto.v1.ChangeTiering;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the controller's leader does in the object store: it writes the marker, and deletes the objects of deleted topics. Every step is safe
 * on any broker, also twice at once.
 */
final class StoreKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(StoreKeeper.class);

    /**
     * @param propose commits a change, and returns once this broker's image has it
     * @param deletionDelay how long an upload may still be in flight after its replica was deleted
     */
    record Environment(
            Supplier<ClusterImage> images,
            Consumer<ChangeTiering> propose,
            Supplier<UUID> ids,
            LongSupplier nanoClock,
            Duration deletionDelay,
            TierMetrics metrics) {}

    private final ClusterStore store;
    private final Environment env;
    private final Set<TopicId> emptiedOnce = new HashSet<>();
    private final Map<TopicId, Long> withoutReplicasSinceNs = new HashMap<>();

    /** Reused until it is decided, so that failures leave no other markers behind. */
    private @Nullable String candidate;

    private boolean failing;

    StoreKeeper(ClusterStore store, Environment env) {
        this.store = store;
        this.env = env;
    }

    /** Waits for the store and for the controller. Calls must not overlap. */
    void run() {
        try {
            ClusterImage image = env.images().get();
            emptiedOnce.retainAll(image.tiering().topics());
            withoutReplicasSinceNs.keySet().retainAll(image.tiering().topics());
            for (TopicId topic : image.tiering().topics()) {
                if (image.topic(topic).isEmpty()) {
                    purge(image, topic);
                }
            }
            mark(env.images().get());
            failing = false;
        } catch (IOException | RuntimeException e) {
            if (!failing) {
                LOG.warn("object store maintenance failed and is retried cause=\"{}\"", e.toString());
            }
            failing = true;
        }
    }

    private void mark(ClusterImage image) throws IOException {
        TieringImage tiering = image.tiering();
        if (tiering.marker().isEmpty() && !tiering.topics().isEmpty()) {
            candidate = candidate == null ? MarkerObjects.PREFIX + env.ids().get() : candidate;
            try {
                if (image.featureLevel() >= Feature.MARKER_RENEWAL.level()) {
                    checkUnused(tiering, candidate);
                }
                store.markers().put(candidate);
            } catch (IOException e) {
                env.metrics().failed(TierMetrics.Operation.UPLOAD);
                throw e;
            }
            env.propose()
                    .accept(ChangeTiering.newBuilder().setSetMarker(candidate).build());
            candidate = null;
        }
    }

    /**
     * No broker uploads without a marker, so an object shows that these disks were copied before their cluster had one. That includes the
     * objects of other topics, which this cluster may tier and delete later, unless they are the remains of a marker that is gone.
     */
    private void checkUnused(TieringImage tiering, String own) throws IOException {
        MarkerObjects markers = store.markers();
        boolean marked = markers.list(MarkerObjects.PREFIX).stream()
                .anyMatch(entry -> !entry.name().equals(markers.root() + own));
        List<String> prefixes = marked
                ? List.of("")
                : tiering.topics().stream().map(PartitionObjects::prefixOf).toList();
        for (String prefix : prefixes) {
            markers.store().list(markers.root() + prefix, entry -> {
                if (!entry.name().startsWith(markers.root() + MarkerObjects.PREFIX)) {
                    throw new IOException("another copy of this cluster has uploaded to " + markers.locationOf(prefix)
                            + "; stop this cluster, or run gq-admin adopt-store if it is meant to replace the other");
                }
            });
        }
    }

    private void purge(ClusterImage image, TopicId topic) throws IOException {
        String marker = image.tiering().marker();
        if (!marker.isEmpty() && store.guard().onProbation()) {
            return;
        }
        long nowNs = env.nanoClock().getAsLong();
        boolean last = image.deletedTopic(topic).isEmpty()
                && nowNs - withoutReplicasSinceNs.computeIfAbsent(topic, id -> nowNs)
                        >= env.deletionDelay().toNanos();
        // Without a marker, no broker has uploaded anything.
        if (!marker.isEmpty() && (last || !emptiedOnce.contains(topic))) {
            deleteObjects(topic);
            emptiedOnce.add(topic);
        }
        if (last) {
            env.propose()
                    .accept(ChangeTiering.newBuilder()
                            .setReleaseTopicId(Wire.topicId(topic))
                            .build());
            LOG.info("objects of a deleted topic removed topicId={}", topic);
            if (!marker.isEmpty() && env.images().get().tiering().marker().isEmpty()) {
                store.markers().delete(marker);
            }
        }
    }

    private void deleteObjects(TopicId topic) throws IOException {
        try {
            store.guard().check(); // also if there are no objects, because the marker may be deleted next
            store.list(PartitionObjects.prefixOf(topic), entry -> {
                store.delete(entry.name());
                env.metrics().deleted();
            });
        } catch (IOException e) {
            env.metrics().failed(TierMetrics.Operation.DELETE);
            throw e;
        }
    }
}
