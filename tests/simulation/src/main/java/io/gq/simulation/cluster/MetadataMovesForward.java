package io.gq.simulation.cluster;

import io.gq.broker.metadata.ImageHolder;

/** Checks that a running broker's metadata never goes back. Only an operator's recovery may do that, and no run needs one. */
final class MetadataMovesForward implements Runnable {

    private final ImageHolder images;
    private long version;

    MetadataMovesForward(ImageHolder images) {
        this.images = images;
        this.version = images.image().version();
    }

    @Override
    public void run() {
        long now = images.image().version();
        if (now < version) {
            throw new AssertionError("The broker's metadata went back from version " + version + " to " + now + ".");
        }
        version = now;
    }
}
