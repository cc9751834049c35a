package io.gq.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

class S3SettingsTest {

    @RegisterExtension
    final FakeS3 s3 = new FakeS3();

    @ParameterizedTest
    @CsvSource({
        "host, http://localhost:1, bucket, (expected: path or virtual)",
        "virtual, http://127.0.0.1:1, bucket, host name",
        "virtual, http://localhost:1, my.bucket, bucket name"
    })
    void shouldRejectAddressingThatCannotBeApplied(String addressing, String endpoint, String bucket, String error) {
        s3.addressing = addressing;
        s3.endpoint = endpoint;

        assertThatThrownBy(() -> s3.open(bucket))
                .isInstanceOf(StoreSettingsException.class)
                .hasMessageContaining(error);
    }

    @Test
    void shouldRejectACaFileWithoutCertificates(@TempDir Path directory) throws IOException {
        s3.caFile = Files.createFile(directory.resolve("ca.crt")).toString();

        assertThatThrownBy(s3::open)
                .isInstanceOf(StoreSettingsException.class)
                .hasMessageContainingAll("ca.crt", "PEM certificates");
    }

    @Test
    void shouldRejectIncompleteKeys() {
        s3.environment.remove("AWS_SECRET_ACCESS_KEY");

        assertThatThrownBy(s3::open).hasMessageContaining("AWS_SECRET_ACCESS_KEY");
    }

    @Test
    void shouldReadAProfileAsWindowsSavesIt(@TempDir Path directory) throws IOException {
        s3.credentialsFile = Files.writeString(
                        directory.resolve("credentials"),
                        "\ufeff[default]\r\naws_access_key_id = a\r\naws_secret_access_key = b\r\n")
                .toString();

        assertThat(new CredentialsFile(Path.of(s3.credentialsFile), "default").resolveCredentials())
                .isEqualTo(AwsBasicCredentials.create("a", "b"));
        s3.environment.put("AWS_PROFILE", "other");
        assertThatThrownBy(s3::open).hasMessageContaining("[other]");
    }

    @Test
    void shouldNotRepeatSecretsInErrors(@TempDir Path directory) throws IOException {
        s3.credentialsFile =
                Files.writeString(directory.resolve("credentials"), "hunter2\n").toString();
        assertThatThrownBy(s3::open).isInstanceOf(StoreSettingsException.class).hasMessageNotContaining("hunter2");

        s3.endpoint = "http://id:hunter2@127.0.0.1:1";
        assertThatThrownBy(s3::open).hasMessage("<endpoint> must not contain credentials.");
    }
}
