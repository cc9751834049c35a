package io.gq.objects;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * The keys of a profile in a credentials file. The file is read for every request, so that another program can renew temporary keys. An
 * error repeats neither the file's content nor its name, which may be a secret given by mistake.
 */
final class CredentialsFile implements AwsCredentialsProvider {

    private static final int BYTES_MAX = 1 << 20;

    private final Path file;
    private final String profile;
    private volatile AwsCredentials keys;

    CredentialsFile(Path file, String profile) {
        this.file = file;
        this.profile = profile;
        this.keys = read();
    }

    @Override
    public AwsCredentials resolveCredentials() {
        // A pipe can be read only once.
        if (Files.isRegularFile(file)) {
            try {
                keys = read();
            } catch (StoreSettingsException e) {
                // The file is being rewritten. If it stays invalid, the server reports when the old keys expire.
            }
        }
        return keys;
    }

    private AwsCredentials read() {
        ProfileFile profiles;
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
            profiles = ProfileFile.builder()
                    .content(new ByteArrayInputStream(text.replace("\ufeff", "").getBytes(StandardCharsets.UTF_8)))
                    .type(ProfileFile.Type.CREDENTIALS)
                    .build();
        } catch (IOException e) {
            throw new StoreSettingsException("The S3 credentials file does not exist or is not readable.");
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new StoreSettingsException("The S3 credentials file is malformed. It must be UTF-8 text with a line ["
                    + profile + "], followed by aws_access_key_id = ... and aws_secret_access_key = ...");
        }
        Map<String, String> values = profiles.profile(profile)
                .map(Profile::properties)
                .orElseThrow(
                        () -> new StoreSettingsException("The S3 credentials file has no profile [" + profile + "]."));
        return S3Credentials.keys(values, "aws_access_key_id", "aws_secret_access_key", "aws_session_token");
    }
}
