package io.gq.broker.admin;

import io.gq.broker.metadata.BrokerVersions;
import io.gq.broker.metadata.BrokerVersions.Known;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.ControllerProposals;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.proto.v1.BrokerVersion;
import io.gq.proto.v1.FinalizeUpgradeRequest;
import io.gq.proto.v1.FinalizeUpgradeResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Raises the cluster's feature level to the highest that any broker knows, once all know it. Works on any broker, and may be repeated.
 *
 * <pre>
 *   all heard, all know it --> every data directory marked --> raised in the controller's log
 * </pre>
 *
 * <p>The mark comes first, so that no older version can be started any more on a directory when the first new form may come to it. Where
 * the log does not take the raise, marked brokers run on at the old level; they only cannot go back.
 */
public final class UpgradeFinalization {

    private static final Duration MARK_TIMEOUT = Duration.ofSeconds(5);

    private final NodeId self;
    private final Supplier<List<NodeId>> controllers;
    private final ImageHolder images;
    private final MetadataChanges changes;
    private final ControllerProposals proposals;
    private final BrokerVersions versions;
    private final ReplicaClient others;
    private final IntConsumer acceptLevel;

    /**
     * @param controllers who votes in the controller group
     * @param acceptLevel marks this node's data directory
     */
    public UpgradeFinalization(
            NodeId self,
            Supplier<List<NodeId>> controllers,
            ImageHolder images,
            MetadataChanges changes,
            ControllerProposals proposals,
            BrokerVersions versions,
            ReplicaClient others,
            IntConsumer acceptLevel) {
        this.self = self;
        this.controllers = controllers;
        this.images = images;
        this.changes = changes;
        this.proposals = proposals;
        this.versions = versions;
        this.others = others;
        this.acceptLevel = acceptLevel;
    }

    /** May wait for the disk. Exceptionally UPGRADE_UNFINISHED with the brokers in the way; with {@code validate_only} that is in the answer. */
    public CompletableFuture<FinalizeUpgradeResponse> run(FinalizeUpgradeRequest request) {
        ClusterImage image = images.ready();
        Map<NodeId, Optional<Known>> brokers = new TreeMap<>();
        controllers.get().forEach(node -> brokers.put(node, versions.of(node)));
        image.brokers().forEach(broker -> brokers.put(broker.node(), versions.of(broker.node())));
        int level = brokers.values().stream()
                .mapToInt(known -> known.map(Known::featureLevel).orElse(Feature.LEVEL_FIRST))
                .max()
                .orElse(Feature.LEVEL_KNOWN);
        FinalizeUpgradeResponse.Builder answer = FinalizeUpgradeResponse.newBuilder()
                .setFeatureLevel(image.featureLevel())
                .setKnownLevel(level);
        brokers.forEach((node, known) -> answer.addBrokers(BrokerVersion.newBuilder()
                .setNodeId(node.value())
                .setVersion(known.map(Known::version).orElse(""))
                .setFeatureLevel(known.map(Known::featureLevel).orElse(0))));
        if (image.featureLevel() >= level) {
            return CompletableFuture.completedFuture(answer.build());
        }
        List<String> inTheWay = new ArrayList<>();
        brokers.forEach((node, known) -> inTheWay(image.broker(node), known, level)
                .ifPresent(why -> inTheWay.add("broker " + node + " " + why)));
        BrokerException refusal = inTheWay.isEmpty() ? null : unfinished(level, String.join("; ", inTheWay));
        if (request.getValidateOnly()) {
            return CompletableFuture.completedFuture(
                    refusal == null
                            ? answer.build()
                            : answer.setError(ErrorMapping.toProto(refusal)).build());
        }
        if (refusal != null) {
            return CompletableFuture.failedFuture(refusal);
        }
        return mark(brokers.keySet(), level)
                .thenCompose(marked -> changes.propose(proposals.raiseFeatureLevel(image, level, runs(image))))
                .thenApply(
                        raised -> answer.setFeatureLevel(raised.featureLevel()).build());
    }

    private Optional<String> inTheWay(Optional<BrokerImage> registered, Optional<Known> known, int level) {
        if (known.isEmpty()) {
            return Optional.of("is unreachable, so its version cannot be confirmed");
        }
        if (known.get().featureLevel() < level) {
            String version = known.get().version();
            return Optional.of("runs " + (version.isEmpty() ? "an older gq" : "gq " + version)
                    + ", which supports feature levels up to " + known.get().featureLevel());
        }
        return registered.isPresent()
                        && versions.said(
                                registered.get().node(), registered.get().processEpoch())
                ? Optional.empty()
                : Optional.of("has started and is not registered yet; try again in a moment");
    }

    private CompletableFuture<Void> mark(Iterable<NodeId> brokers, int level) {
        List<CompletableFuture<Void>> marks = new ArrayList<>();
        for (NodeId node : brokers) {
            if (!node.equals(self)) {
                marks.add(others.acceptFeatureLevel(node, level, MARK_TIMEOUT).exceptionally(failure -> {
                    throw unfinished(
                            level,
                            "broker " + node + " could not record the feature level in its data directory: "
                                    + ErrorMapping.toBrokerException(failure).getMessage());
                }));
            }
        }
        acceptLevel.accept(level);
        return CompletableFuture.allOf(marks.toArray(CompletableFuture[]::new));
    }

    private static Map<NodeId, Long> runs(ClusterImage image) {
        Map<NodeId, Long> runs = new TreeMap<>();
        image.brokers().forEach(broker -> runs.put(broker.node(), broker.processEpoch()));
        return runs;
    }

    private static BrokerException unfinished(int level, String inTheWay) {
        return new BrokerException(
                ErrorCode.UPGRADE_UNFINISHED,
                "feature level " + level + " is not supported by every broker: " + inTheWay);
    }
}
