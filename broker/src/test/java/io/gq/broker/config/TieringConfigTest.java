package io.gq.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ByteSize;
import io.gq.core.service.ConfigService.Change;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TieringConfigTest {

    private static BrokerConfig load(String... assignments) {
        String[] flags = Stream.of(assignments)
                .flatMap(assignment -> Stream.of("--set", "tiering." + assignment))
                .toArray(String[]::new);
        return ConfigLoader.load(TestFlags.of(flags), Map.of()).config();
    }

    @Test
    void shouldBeConfiguredByALocation() {
        assertThat(load().tiering().configured()).isFalse();

        TieringConfig tiering =
                load("location=s3://bucket/gq", "deletion_delay=0s").tiering();

        assertThat(tiering.configured()).isTrue();
        assertThat(tiering.deletionDelay()).isEqualTo(Duration.ZERO);
    }

    @ParameterizedTest
    @CsvSource({
        "location=gs://bucket, a directory or s3://bucket/prefix",
        "cache_bytes=31MB, 32MB to",
        "extent_bytes=15KB, 16KB to 32MB",
        "extent_bytes=33MB, 16KB to 32MB",
        "s3.endpoint=minio:9000, a URL",
        "s3.region=eu west, a region",
        "s3.addressing=host, path or virtual",
        "s3.checksum=sha1, crc32c or md5",
        "s3.encryption=kms, AES256",
        "s3.kms_key_id=alias/gq, aws:kms"
    })
    void shouldRejectAnInvalidValue(String assignment, String expected) {
        assertThatThrownBy(() -> load(assignment))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContainingAll("tiering." + assignment.replace("=", ": "), expected);
    }

    @Test
    void shouldRejectSettingsThatContradictEachOther() {
        assertThatThrownBy(() -> load("location=bucket/gq", "s3.region=eu-west-1"))
                .hasMessageContaining("because tiering.s3 is set");
        assertThatThrownBy(() -> load("s3.instance_role=true", "s3.credentials_file=keys"))
                .hasMessageContaining("because tiering.s3.credentials_file is set");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "location=s3://id:hunter2@bucket",
                "s3.endpoint=http://id:hunter2@127.0.0.1:1",
                "s3.endpoint=http://id:hunter2/x@127.0.0.1:1",
                "s3.secret_access_key=hunter2"
            })
    void shouldRejectASecretWithoutRepeatingIt(String assignment) {
        assertThatThrownBy(() -> load(assignment))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void shouldChangeTheUploadRateAndHideTheCredentialsFile() {
        LiveConfig live = new LiveConfig(load("s3.credentials_file=hunter2"));

        Change change = new Change(Map.of("tiering.upload_bytes_per_second", "0"), Set.of(), false);

        assertThat(live.apply("test", change).toString()).doesNotContain("hunter2");
        assertThat(live.current().tiering().uploadBytesPerSecond()).isEqualTo(new ByteSize(0));
    }
}
