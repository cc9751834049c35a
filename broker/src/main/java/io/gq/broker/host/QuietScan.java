package io.gq.broker.host;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Lets a periodic scan of many replicas skip turns while the metadata, the leaders and the set of open replicas stay the same. It skips only a
 * few in a row, because the scan may also depend on other state. Not thread-safe.
 */
public final class QuietScan {

    private static final int REPLICAS_PER_SKIP = 200;
    private static final int SKIPS_MAX = 9;

    private final LongSupplier version;
    private final IntSupplier replicas;
    private long scannedAt = -1;
    private int skips;

    public QuietScan(ImageHolder images, LeaderTable leaders, HostedPartitions hosted) {
        this(
                () -> images.image().version() + leaders.version() + hosted.version(),
                () -> hosted.all().size());
    }

    /** For a scan whose result may always be a few turns old. */
    public QuietScan(HostedPartitions hosted) {
        this(() -> 0, () -> hosted.all().size());
    }

    QuietScan(LongSupplier version, IntSupplier replicas) {
        this.version = version;
        this.replicas = replicas;
    }

    /** @param settled whether the last scan found nothing to wait for */
    public boolean isDue(boolean settled) {
        long changes = version.getAsLong();
        int skipsMax = Math.min(SKIPS_MAX, replicas.getAsInt() / REPLICAS_PER_SKIP);
        boolean due = !settled || changes != scannedAt || skips >= skipsMax;
        skips = due ? 0 : skips + 1;
        scannedAt = changes;
        return due;
    }
}
