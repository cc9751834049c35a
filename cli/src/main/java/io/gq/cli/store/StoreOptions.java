package io.gq.cli.store;

import io.gq.cli.support.UsageException;
import io.gq.core.objects.ObjectStore;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options of every command that reads or writes a backup. None takes a secret, because other users can see arguments. */
public final class StoreOptions {

    private static final Pattern S3 = Pattern.compile("s3://([A-Za-z0-9][A-Za-z0-9._-]{1,254})(?:/+(.*?))?/*");
    private static final Pattern URL = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:/.*|(?i:s3:).*", Pattern.DOTALL);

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

    S3Clients.Limits limits = S3Clients.Limits.DEFAULT;

    /** Opens a directory or {@code s3://bucket/prefix}, without accessing it yet. */
    public ObjectStore open(String location) {
        return open(location, System.getenv());
    }

    ObjectStore open(String location, Map<String, String> environment) {
        Matcher s3 = S3.matcher(location);
        if (s3.matches()) {
            String prefix = s3.group(2) == null || s3.group(2).isEmpty() ? "" : s3.group(2) + "/";
            S3Settings settings = S3Settings.of(this, s3.group(1), environment);
            return new S3Store(s3.group(1), prefix, settings, S3Credentials.of(this, settings, environment));
        }
        if (location.isBlank() || URL.matcher(location).matches()) {
            throw new UsageException(
                    "backup location: '" + location + "' (expected: a directory or s3://bucket/prefix)");
        }
        if (instanceRole || !(endpoint + region + addressing + caFile + credentialsFile).isEmpty()) {
            throw new UsageException("The --s3 options need a location that starts with s3://.");
        }
        return new DirectoryStore(Path.of(location));
    }
}
