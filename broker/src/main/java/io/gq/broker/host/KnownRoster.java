package io.gq.broker.host;

import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.ControllerAddress;
import io.gq.broker.data.DataDirectory;
import io.gq.broker.data.RosterCache;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.PeerTable;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Roster;
import io.gq.controller.membership.RosterControl;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import java.util.List;

/** The controller voters and removed brokers, from the best source that this broker has: image, cache or settings. Thread-safe. */
public final class KnownRoster {

    private final BrokerConfig config;
    private final DataDirectory directory;
    private final ImageHolder images;
    private final PeerTable peers;
    private volatile RosterCache known;

    public KnownRoster(BrokerConfig config, DataDirectory directory, ImageHolder images, PeerTable peers) {
        this.config = config;
        this.directory = directory;
        this.images = images;
        this.peers = peers;
        this.known = RosterCache.load(directory.files(), directory.path());
        peers.removed(known.removed(), List.of());
    }

    /** Every broker that may have a vote. */
    public List<NodeId> voters() {
        List<NodeId> recorded = known.voters();
        if (!recorded.isEmpty()) {
            return recorded;
        }
        return config.controllers().isEmpty()
                ? directory.founders().stream().map(PeerId::node).toList()
                : config.controllers().stream().map(ControllerAddress::node).toList();
    }

    /**
     * Whether the controller's leader admits the peer as a voter or as a learner.
     *
     * @throws BrokerException BROKER_REMOVED
     */
    public boolean admitsAsVoter(PeerId peer) {
        Roster roster = images.image().roster();
        if (roster.removed().contains(peer)) {
            throw RosterControl.removed(peer);
        }
        return (roster.voters().isEmpty() ? voters() : roster.voters()).contains(peer.node());
    }

    public List<PeerId> removed() {
        return known.removed();
    }

    /** Must be called with one image at a time. Ignores the old images that a restart replays. */
    public void onImage(ClusterImage image) {
        if (image.version() < known.imageVersion() && !images.isCurrent()) {
            return;
        }
        RosterCache next = new RosterCache(
                image.version(), image.roster().possibleVoters(), image.roster().removed());
        if (!next.voters().equals(known.voters()) || !next.removed().equals(known.removed())) {
            known = next;
            next.store(directory.files(), directory.path());
        }
        peers.removed(next.removed(), image.removedNodes());
    }
}
