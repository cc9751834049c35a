package io.gq.cli.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.support.UsageException;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** These tests only resolve settings; they send no request. */
class StoreOptionsTest {

    private static final String BUCKET = "s3://bucket";
    private static final Map<String, String> KEYS = Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "key");

    private final StoreOptions options = new StoreOptions();

    @BeforeEach
    void stayOnLoopback() {
        options.endpoint = "http://127.0.0.1:1";
        options.region = "us-east-1";
    }

    @ParameterizedTest
    @CsvSource({"s3://bucket, s3://bucket/a", "s3://bucket/, s3://bucket/a", "s3://bucket/x/y//, s3://bucket/x/y/a"})
    void shouldSplitBucketAndPrefix(String location, String object) {
        try (ObjectStore store = options.open(location, KEYS)) {
            assertThat(store.locationOf("a")).isEqualTo(object);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s3://", "s3:/bucket", "S3://bucket", "gs://bucket"})
    void shouldNotMistakeAMalformedUrlForADirectory(String location) {
        assertThatThrownBy(() -> new StoreOptions().open(location, Map.of()))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("s3://bucket/prefix");
    }

    @Test
    void shouldRejectS3OptionsForADirectory() {
        assertThatThrownBy(() -> options.open("backups", KEYS)).hasMessageContaining("--s3");
    }

    @ParameterizedTest
    @CsvSource({
        "host, http://localhost:1, s3://bucket, (expected: path or virtual)",
        "virtual, http://127.0.0.1:1, s3://bucket, host name",
        "virtual, http://localhost:1, s3://my.bucket, bucket name"
    })
    void shouldRejectAddressingThatCannotBeApplied(String addressing, String endpoint, String location, String error) {
        options.addressing = addressing;
        options.endpoint = endpoint;

        assertThatThrownBy(() -> options.open(location, KEYS))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(error);
    }

    @Test
    void shouldRejectACaFileWithoutCertificates(@TempDir Path directory) throws IOException {
        options.caFile = Files.createFile(directory.resolve("ca.crt")).toString();

        assertThatThrownBy(() -> options.open(BUCKET, KEYS))
                .isInstanceOf(UsageException.class)
                .hasMessageContainingAll("ca.crt", "PEM certificates");
    }

    @Test
    void shouldRejectIncompleteKeys() {
        assertThatThrownBy(() -> options.open(BUCKET, Map.of("AWS_ACCESS_KEY_ID", "id")))
                .hasMessageContaining("AWS_SECRET_ACCESS_KEY");
    }

    @Test
    void shouldReadAProfileAsWindowsSavesIt(@TempDir Path directory) throws IOException {
        options.credentialsFile = Files.writeString(
                        directory.resolve("credentials"),
                        "\ufeff[default]\r\naws_access_key_id = a\r\naws_secret_access_key = b\r\n")
                .toString();

        assertThat(S3Credentials.of(options, S3Settings.of(options, "bucket", KEYS), KEYS)
                        .resolveCredentials())
                .isEqualTo(AwsBasicCredentials.create("a", "b"));
        assertThatThrownBy(() -> options.open(BUCKET, Map.of("AWS_PROFILE", "other")))
                .hasMessageContaining("[other]");
    }

    @Test
    void shouldNotRepeatSecretsInErrors(@TempDir Path directory) throws IOException {
        options.credentialsFile =
                Files.writeString(directory.resolve("credentials"), "hunter2\n").toString();
        assertThatThrownBy(() -> options.open(BUCKET, KEYS))
                .isInstanceOf(UsageException.class)
                .hasMessageNotContaining("hunter2");

        options.endpoint = "http://id:hunter2@127.0.0.1:1";
        assertThatThrownBy(() -> options.open(BUCKET, KEYS)).hasMessage("--s3-endpoint must not contain credentials.");
    }
}
