package io.gq.objects;

import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.StsClientBuilder;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/** Exchanges a token, such as that of a Kubernetes service account, for the temporary keys of a role, and renews them before they expire. */
final class WebIdentity implements AwsCredentialsProvider, SdkAutoCloseable {

    private static final String TOKEN_FILE = "AWS_WEB_IDENTITY_TOKEN_FILE";
    private static final String STS_ENDPOINT = "AWS_ENDPOINT_URL_STS";

    private final S3Caller caller;
    private final String role;
    private final StsClient sts;
    private final StsWebIdentityTokenFileCredentialsProvider keys;

    private WebIdentity(Path token, S3Settings settings, Map<String, String> environment) {
        if (!Files.isReadable(token)) {
            throw new StoreSettingsException(
                    "The file that " + TOKEN_FILE + " names does not exist or is not readable.");
        }
        caller = settings.caller();
        role = S3Settings.first("", environment, "AWS_ROLE_ARN")
                .orElseThrow(() -> new StoreSettingsException(TOKEN_FILE + " also needs AWS_ROLE_ARN."));
        Optional<URI> endpoint = S3Settings.first("", environment, STS_ENDPOINT, "AWS_ENDPOINT_URL")
                .map(text -> S3Settings.endpoint(STS_ENDPOINT, text));
        // The token may be meant for Amazon or for the other server, and must not be sent to the wrong one.
        if (endpoint.isEmpty() && settings.endpoint().isPresent()) {
            throw new StoreSettingsException(
                    "With an S3 endpoint, set " + STS_ENDPOINT + " to the server that accepts " + TOKEN_FILE + ".");
        }
        StsClientBuilder builder = S3Clients.configure(StsClient.builder(), settings)
                .credentialsProvider(AnonymousCredentialsProvider.create());
        endpoint.ifPresent(builder::endpointOverride);
        sts = builder.build();
        keys = StsWebIdentityTokenFileCredentialsProvider.builder()
                .stsClient(sts)
                .webIdentityTokenFile(token.toAbsolutePath())
                .roleArn(role)
                .roleSessionName(S3Settings.first("", environment, "AWS_ROLE_SESSION_NAME")
                        .orElse(caller.program()))
                .build();
    }

    /** Returns empty if the environment names no token. */
    static Optional<AwsCredentialsProvider> of(S3Settings settings, Map<String, String> environment) {
        return S3Settings.first("", environment, TOKEN_FILE)
                .map(token -> new WebIdentity(Path.of(token), settings, environment));
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return keys.resolveCredentials();
        } catch (SdkException e) {
            throw failure(S3Clients.describe(e, caller));
        } catch (UncheckedIOException e) {
            throw failure("The file that " + TOKEN_FILE + " names is not readable.");
        }
    }

    private SdkException failure(String reason) {
        return SdkClientException.create("The role " + role + " could not be assumed: " + reason);
    }

    @Override
    public void close() {
        keys.close();
        sts.close();
    }
}
