package io.gq.broker.node;

import io.gq.broker.config.TieringConfig;
import io.gq.core.objects.ObjectStore;
import io.gq.objects.DirectoryStore;
import io.gq.objects.S3Caller;
import io.gq.objects.S3Store;
import io.gq.objects.StoreLocation;
import io.gq.objects.StoreSettingsException;
import java.io.IOException;
import java.time.Duration;

/** Opens the object store of tiered topics. */
public final class TieringStores {

    /** A broker repeats failed calls itself, and consumers wait for its reads, so it fails sooner than a backup does. */
    private static final S3Caller CALLER = new S3Caller(
            "gq-broker",
            option -> "tiering.s3." + option.replace('-', '_'),
            3,
            Duration.ofSeconds(20),
            Duration.ofMinutes(2));

    private TieringStores() {}

    /**
     * Neither contacts the store nor creates its directory.
     *
     * @param config must be {@linkplain TieringConfig#configured configured}
     * @throws IOException if the S3 settings are incomplete, name an unusable file, or are given to the embedded broker of gq-junit
     */
    public static ObjectStore open(TieringConfig config) throws IOException {
        StoreLocation location = StoreLocation.parse(config.location())
                .orElseThrow(() -> new IllegalArgumentException("tiering.location is not set."));
        if (location instanceof StoreLocation.Directory directory) {
            return DirectoryStore.inExisting(directory.root());
        }
        try {
            return S3Store.open((StoreLocation.Bucket) location, config.s3(), CALLER, System.getenv());
        } catch (StoreSettingsException e) {
            throw new IOException("Cannot use tiering.location " + config.location() + ": " + e.getMessage(), e);
        } catch (NoClassDefFoundError e) {
            throw new IOException("This broker does not include the AWS SDK. Set tiering.location to a directory.", e);
        }
    }
}
