package io.gq.cli.store;

import io.gq.cli.support.UsageException;
import io.gq.core.objects.ObjectStore;
import io.gq.objects.DirectoryStore;
import io.gq.objects.S3Caller;
import io.gq.objects.S3Options;
import io.gq.objects.S3Store;
import io.gq.objects.StoreLocation;
import io.gq.objects.StoreSettingsException;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options of every command that reads or writes a backup. None takes a secret, because other users can see arguments. */
public final class StoreOptions {

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "An S3-compatible server (environment: AWS_ENDPOINT_URL). Default: Amazon S3.")
    String endpoint = "";

    @Option(
            names = "--s3-region",
            paramLabel = "REGION",
            description = "The bucket's region (environment: AWS_REGION). Default with --s3-endpoint: us-east-1.")
    String region = "";

    @Option(
            names = "--s3-addressing",
            paramLabel = "path|virtual",
            description = "Whether requests have the bucket in the path or in the host name."
                    + " Default: path with --s3-endpoint, otherwise virtual.")
    String addressing = "";

    @Option(
            names = "--s3-ca-file",
            paramLabel = "FILE",
            description = "PEM certificates of CAs to trust in addition to Java's (environment: AWS_CA_BUNDLE).")
    String caFile = "";

    @Option(
            names = "--s3-credentials-file",
            paramLabel = "FILE",
            description = "Keys in the format of ~/.aws/credentials; AWS_PROFILE selects the profile."
                    + " Default: the keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.")
    String credentialsFile = "";

    @Option(
            names = "--s3-instance-role",
            description = "Use the role of the EKS pod or its service account, the ECS task or the EC2 instance.")
    boolean instanceRole;

    @Option(
            names = "--s3-checksum",
            paramLabel = "crc32c|md5",
            description =
                    "The checksum of uploads; md5 is for servers that reject x-amz-checksum headers. Default: crc32c.")
    String checksum = "";

    @Option(
            names = "--s3-encryption",
            paramLabel = "TYPE",
            description = "The server-side encryption that uploads request: AES256, aws:kms or aws:kms:dsse."
                    + " Default: the bucket's.")
    String encryption = "";

    @Option(
            names = "--s3-kms-key-id",
            paramLabel = "ID",
            description = "The id or ARN of the KMS key for --s3-encryption, which needs kms:GenerateDataKey and"
                    + " kms:Decrypt. Default: the account's key aws/s3.")
    String kmsKeyId = "";

    /** Opens a directory or {@code s3://bucket/prefix}, without accessing it yet. */
    public ObjectStore open(String location) {
        return open(location, System.getenv());
    }

    ObjectStore open(String location, Map<String, String> environment) {
        StoreLocation parsed = StoreLocation.parse(location)
                .orElseThrow(() -> new UsageException(
                        "backup location: '" + location + "' (expected: " + StoreLocation.EXPECTED + ")"));
        S3Options options = new S3Options(
                endpoint, region, addressing, caFile, credentialsFile, instanceRole, checksum, encryption, kmsKeyId);
        if (parsed instanceof StoreLocation.Directory directory) {
            if (!options.isEmpty()) {
                throw new UsageException("The --s3 options need a location that starts with s3://.");
            }
            return new DirectoryStore(directory.root());
        }
        try {
            return S3Store.open((StoreLocation.Bucket) parsed, options, caller(), environment);
        } catch (StoreSettingsException e) {
            throw new UsageException(e.getMessage());
        }
    }

    private static S3Caller caller() {
        return new S3Caller("gq-admin", option -> "--s3-" + option, 6, Duration.ofSeconds(60), Duration.ofMinutes(10));
    }
}
