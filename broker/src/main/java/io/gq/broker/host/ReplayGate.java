package io.gq.broker.host;

import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.image.ClusterImage;
import io.gq.raft.GroupReplica;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * Withholds the images of a restarted broker's first replay, under which partitions would serve with settings that were replaced long
 * ago. Thread-safe.
 */
public final class ReplayGate {

    private final ImageHolder images;
    private final BiConsumer<ClusterImage, Boolean> reconciler;
    private final Executor executor;
    private volatile boolean open;

    /** @param reconciler also receives whether the controller has confirmed the image */
    public ReplayGate(ImageHolder images, BiConsumer<ClusterImage, Boolean> reconciler, Executor executor) {
        this.images = images;
        this.reconciler = reconciler;
        this.executor = executor;
    }

    /** Passes on the latest image, because a listener may still be working through those of the replay. */
    public void imageChanged() {
        boolean current = images.isCurrent();
        if (open || current) {
            reconciler.accept(images.image(), current);
        }
    }

    public void controllerOpened(GroupReplica replica) {
        var unused = replica.replayed()
                .thenRunAsync(
                        () -> {
                            open = true;
                            imageChanged();
                        },
                        executor);
    }
}
