package io.gq.broker.config;

import io.gq.core.ByteSize;
import io.gq.objects.S3Options;
import io.gq.objects.StoreLocation;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The object store of tiered topics.
 *
 * @param location empty if the broker has no store
 * @param cacheBytes the size of the file in the data directory that caches records read from the store
 * @param extentBytes the size of an uploaded object
 * @param uploadBytesPerSecond 0: no limit
 * @param deletionDelay how long an object outlives its records, for lagging replicas and running backups
 */
public record TieringConfig(
        String location,
        ByteSize cacheBytes,
        ByteSize extentBytes,
        ByteSize uploadBytesPerSecond,
        Duration deletionDelay,
        S3Options s3) {

    public TieringConfig {
        Optional<StoreLocation> parsed = StoreLocation.parse(location);
        boolean directory =
                parsed.filter(StoreLocation.Directory.class::isInstance).isPresent();
        new Checks("tiering.")
                .that(location.isEmpty() || parsed.isPresent(), "location", shown(location), StoreLocation.EXPECTED)
                .that(!directory || s3.isEmpty(), "location", location, "s3://bucket/prefix, because tiering.s3 is set")
                .range("cache_bytes", cacheBytes, "32MB", "1TB")
                .range("extent_bytes", extentBytes, "16KB", "32MB")
                .range("upload_bytes_per_second", uploadBytesPerSecond, "0", "1TB")
                .range("deletion_delay", deletionDelay, "0s", "30d")
                .that(
                        s3.endpoint().isEmpty() || S3Options.isEndpoint(s3.endpoint()),
                        "s3.endpoint",
                        shown(s3.endpoint()),
                        S3Options.ENDPOINT_EXPECTED + ", without credentials")
                .that(
                        s3.region().isEmpty() || S3Options.isRegion(s3.region()),
                        "s3.region",
                        s3.region(),
                        S3Options.REGION_EXPECTED)
                .that(
                        Set.of("", "path", "virtual").contains(s3.addressing()),
                        "s3.addressing",
                        s3.addressing(),
                        "path or virtual")
                .that(s3.hasValidChecksum(), "s3.checksum", s3.checksum(), S3Options.CHECKSUM_EXPECTED)
                .that(s3.hasValidEncryption(), "s3.encryption", s3.encryption(), S3Options.ENCRYPTION_EXPECTED)
                .that(
                        !s3.hasUnusedKmsKey(),
                        "s3.kms_key_id",
                        s3.kmsKeyId(),
                        "no key, unless tiering.s3.encryption is aws:kms or aws:kms:dsse")
                .that(
                        !s3.instanceRole() || s3.credentialsFile().isEmpty(),
                        "s3.instance_role",
                        true,
                        "false, because tiering.s3.credentials_file is set")
                .done();
    }

    public boolean configured() {
        return !location.isEmpty();
    }

    /** What precedes an at sign in a URL may be a secret. */
    private static String shown(String url) {
        return url.contains("@") ? "(hidden)" + url.substring(url.lastIndexOf('@')) : url;
    }
}
