package io.gq.objects;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/**
 * Selects exactly one source of credentials. The SDK's default chain is not used, because it ends at the instance metadata address, and
 * continues with the machine's role if the role of a pod fails.
 */
final class S3Credentials {

    private S3Credentials() {}

    static AwsCredentialsProvider of(S3Options options, S3Settings settings, Map<String, String> environment) {
        String fileSetting = settings.caller().spell("credentials-file");
        String roleSetting = settings.caller().spell("instance-role");
        if (options.instanceRole()) {
            if (!options.credentialsFile().isEmpty()) {
                throw new StoreSettingsException("Use either " + roleSetting + " or " + fileSetting + ".");
            }
            return WebIdentity.of(settings, environment).orElseGet(() -> metadataService(environment));
        }
        if (options.credentialsFile().isEmpty() && environment.containsKey("AWS_ACCESS_KEY_ID")) {
            return StaticCredentialsProvider.create(
                    keys(environment, "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"));
        }
        Optional<String> file = S3Settings.first(options.credentialsFile(), environment, "AWS_SHARED_CREDENTIALS_FILE");
        if (file.isPresent()) {
            return new CredentialsFile(Path.of(file.get()), environment.getOrDefault("AWS_PROFILE", "default"));
        }
        return WebIdentity.of(settings, environment)
                .orElseThrow(() -> new StoreSettingsException("S3 needs credentials. Set AWS_ACCESS_KEY_ID and"
                        + " AWS_SECRET_ACCESS_KEY, or use " + fileSetting + " or " + roleSetting + "."));
    }

    private static AwsCredentialsProvider metadataService(Map<String, String> environment) {
        boolean container = S3Settings.first(
                        "", environment, "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI")
                .isPresent();
        return container ? ContainerCredentialsProvider.builder().build() : InstanceProfileCredentialsProvider.create();
    }

    static AwsCredentials keys(Map<String, String> values, String id, String secret, String token) {
        String idValue = values.getOrDefault(id, "").strip();
        String secretValue = values.getOrDefault(secret, "").strip();
        String tokenValue = values.getOrDefault(token, "").strip();
        if (idValue.isEmpty() || secretValue.isEmpty()) {
            throw new StoreSettingsException("S3 credentials need both " + id + " and " + secret + ".");
        }
        return tokenValue.isEmpty()
                ? AwsBasicCredentials.create(idValue, secretValue)
                : AwsSessionCredentials.create(idValue, secretValue, tokenValue);
    }
}
