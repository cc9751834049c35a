package io.gq.broker.groups;

import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.ControllerProposals;
import io.gq.controller.NewTopic;
import io.gq.controller.Proposal;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.placement.BrokerLoad;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the coordinator's topic on the first consumer group request. */
final class CoordinatorTopicMaker {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorTopicMaker.class);

    private static final int REPLICAS_MAX = 3;
    /** It is trimmed to the last snapshot; nothing in it grows old. */
    private static final Map<String, String> SETTINGS = Map.of(
            "durability",
            "fsync",
            "retention_ms",
            "-1",
            "retention_bytes",
            "-1",
            "segment_bytes",
            Integer.toString(16 << 20));

    private final ImageHolder images;
    private final ControllerProposals proposals;
    private final Function<Proposal, CompletableFuture<ClusterImage>> controller;
    private final Supplier<Map<NodeId, BrokerLoad>> loads;
    private final int shards;
    private final int controllers;
    private final AtomicBoolean making = new AtomicBoolean();

    /** @param controllers the number of configured controllers: the cluster has at least that many brokers */
    CoordinatorTopicMaker(
            ImageHolder images,
            ControllerProposals proposals,
            Function<Proposal, CompletableFuture<ClusterImage>> controller,
            Supplier<Map<NodeId, BrokerLoad>> loads,
            int shards,
            int controllers) {
        this.images = images;
        this.proposals = proposals;
        this.controller = controller;
        this.loads = loads;
        this.shards = shards;
        this.controllers = controllers;
    }

    /**
     * Starts creating the topic and returns the retriable error for the request that needed it.
     *
     * @throws BrokerException UNSUPPORTED_VERSION while older brokers may belong to the cluster
     */
    BrokerException make() {
        ClusterImage image = images.ready();
        if (!images.has(Feature.CONSUMER_GROUPS)) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Consumer groups require feature level " + Feature.CONSUMER_GROUPS.level()
                            + ", but the cluster is at level " + images.level()
                            + ". Upgrade every broker, then run gq-admin finalize-upgrade.");
        }
        int registered = image.activeCount();
        int replicas = Math.min(REPLICAS_MAX, Math.max(controllers, registered));
        if (registered < replicas) {
            return new BrokerException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "Consumer groups are available once " + replicas + " brokers have joined the new cluster; "
                            + registered + " joined so far.");
        }
        if (making.compareAndSet(false, true)) {
            NewTopic topic = new NewTopic(CoordinatorTopic.NAME, shards, replicas, SETTINGS);
            CompletableFuture<?> unused = CompletableFuture.supplyAsync(
                            () -> proposals.createTopic(image, loads.get(), topic), Runnable::run)
                    .thenCompose(controller)
                    .whenComplete((made, failure) -> {
                        making.set(false);
                        if (failure == null) {
                            LOG.info("coordinator topic created shards={} replicas={}", shards, replicas);
                        } else {
                            LOG.info("coordinator topic not created cause={}", failure.toString());
                        }
                    });
        }
        return new BrokerException(ErrorCode.LEADER_NOT_AVAILABLE, "The group coordinator is starting; retry shortly.");
    }
}
