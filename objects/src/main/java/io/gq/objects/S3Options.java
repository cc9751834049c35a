package io.gq.objects;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Set;

/**
 * What a user specified about S3. For a text that is empty, the usual AWS variable in the environment applies.
 *
 * @param addressing empty, {@code path} or {@code virtual}
 * @param instanceRole whether credentials may come from the metadata service of a container or machine
 * @param checksum empty, {@code crc32c} or {@code md5}: the header by which the server checks an upload
 * @param encryption empty, or the server-side encryption that uploads request
 * @param kmsKeyId empty for the account's default key
 */
public record S3Options(
        String endpoint,
        String region,
        String addressing,
        String caFile,
        String credentialsFile,
        boolean instanceRole,
        String checksum,
        String encryption,
        String kmsKeyId) {

    public static final String ENDPOINT_EXPECTED = "a URL such as https://minio.example:9000";
    public static final String REGION_EXPECTED = "a region such as eu-west-1";
    public static final String CHECKSUM_EXPECTED = "crc32c or md5";
    public static final String ENCRYPTION_EXPECTED = "AES256, aws:kms or aws:kms:dsse";

    /** Whether nothing is specified. */
    public boolean isEmpty() {
        return !instanceRole
                && (endpoint + region + addressing + caFile + credentialsFile + checksum + encryption + kmsKeyId)
                        .isEmpty();
    }

    public boolean hasValidChecksum() {
        return Set.of("", "crc32c", "md5").contains(checksum);
    }

    public boolean hasValidEncryption() {
        return Set.of("", "AES256", "aws:kms", "aws:kms:dsse").contains(encryption);
    }

    /** Whether a KMS key is specified that the encryption would not use. */
    public boolean hasUnusedKmsKey() {
        return !kmsKeyId.isEmpty() && !encryption.startsWith("aws:kms");
    }

    /** A URL with credentials is not an endpoint. */
    public static boolean isEndpoint(String text) {
        try {
            URI uri = new URI(text);
            return uri.getRawUserInfo() == null
                    && uri.getHost() != null
                    && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()));
        } catch (URISyntaxException e) {
            return false;
        }
    }

    public static boolean isRegion(String text) {
        return text.matches("[A-Za-z0-9-]{1,64}");
    }
}
