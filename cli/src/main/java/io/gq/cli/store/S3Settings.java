package io.gq.cli.store;

import io.gq.cli.support.UsageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;

/**
 * How to reach S3, resolved from options and the environment. The SDK's default lookup is not used, because it ends at the instance
 * metadata address, which only {@code --s3-instance-role} permits.
 */
record S3Settings(Optional<URI> endpoint, Region region, AwsCredentialsProvider credentials) {

    private static final int CREDENTIALS_BYTES_MAX = 1 << 20;

    static S3Settings of(StoreOptions options, Map<String, String> environment) {
        Optional<URI> endpoint = first(options.endpoint, environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .map(S3Settings::endpoint);
        String region = first(options.region, environment, "AWS_REGION", "AWS_DEFAULT_REGION")
                .or(() -> endpoint.map(compatible -> "us-east-1"))
                .orElseThrow(() -> new UsageException("Specify the bucket's region with --s3-region or AWS_REGION,"
                        + " or an S3-compatible server with --s3-endpoint."));
        if (!region.matches("[A-Za-z0-9-]{1,64}")) {
            throw new UsageException("--s3-region: " + region + " (expected: a region such as eu-west-1)");
        }
        return new S3Settings(endpoint, Region.of(region), credentials(options, environment));
    }

    private static URI endpoint(String text) {
        try {
            URI uri = new URI(text);
            if (uri.getRawUserInfo() != null) {
                throw new UsageException("--s3-endpoint must not contain credentials.");
            }
            if (uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))) {
                return uri;
            }
        } catch (URISyntaxException e) {
            // reported below
        }
        throw new UsageException("--s3-endpoint: " + text + " (expected: a URL such as https://minio.example:9000)");
    }

    private static AwsCredentialsProvider credentials(StoreOptions options, Map<String, String> environment) {
        if (options.instanceRole) {
            if (!options.credentialsFile.isEmpty()) {
                throw new UsageException("Use either --s3-instance-role or --s3-credentials-file.");
            }
            return AwsCredentialsProviderChain.of(
                    ContainerCredentialsProvider.builder().build(), InstanceProfileCredentialsProvider.create());
        }
        if (options.credentialsFile.isEmpty() && environment.containsKey("AWS_ACCESS_KEY_ID")) {
            return keys(environment, "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN");
        }
        String file = first(options.credentialsFile, environment, "AWS_SHARED_CREDENTIALS_FILE")
                .orElseThrow(() -> new UsageException("S3 needs credentials. Set AWS_ACCESS_KEY_ID and"
                        + " AWS_SECRET_ACCESS_KEY, or use --s3-credentials-file or --s3-instance-role."));
        Map<String, String> profile = profile(file, environment.getOrDefault("AWS_PROFILE", "default"));
        return keys(profile, "aws_access_key_id", "aws_secret_access_key", "aws_session_token");
    }

    /** An error repeats neither the file's content nor its name, which may be a secret given by mistake. */
    private static Map<String, String> profile(String file, String name) {
        ProfileFile profiles;
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            String text = new String(in.readNBytes(CREDENTIALS_BYTES_MAX), StandardCharsets.UTF_8);
            profiles = ProfileFile.builder()
                    .content(new ByteArrayInputStream(text.replace("\ufeff", "").getBytes(StandardCharsets.UTF_8)))
                    .type(ProfileFile.Type.CREDENTIALS)
                    .build();
        } catch (IOException e) {
            throw new UsageException("The S3 credentials file does not exist or is not readable.");
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new UsageException("The S3 credentials file is malformed. It must be UTF-8 text with a line [" + name
                    + "], followed by aws_access_key_id = ... and aws_secret_access_key = ...");
        }
        return profiles.profile(name)
                .map(Profile::properties)
                .orElseThrow(() -> new UsageException("The S3 credentials file has no profile [" + name + "]."));
    }

    private static AwsCredentialsProvider keys(Map<String, String> values, String id, String secret, String token) {
        String idValue = values.getOrDefault(id, "").strip();
        String secretValue = values.getOrDefault(secret, "").strip();
        String tokenValue = values.getOrDefault(token, "").strip();
        if (idValue.isEmpty() || secretValue.isEmpty()) {
            throw new UsageException("S3 credentials need both " + id + " and " + secret + ".");
        }
        return StaticCredentialsProvider.create(
                tokenValue.isEmpty()
                        ? AwsBasicCredentials.create(idValue, secretValue)
                        : AwsSessionCredentials.create(idValue, secretValue, tokenValue));
    }

    private static Optional<String> first(String option, Map<String, String> environment, String... variables) {
        return Stream.concat(Stream.of(option), Stream.of(variables).map(name -> environment.getOrDefault(name, "")))
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
