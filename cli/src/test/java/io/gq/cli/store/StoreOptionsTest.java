package io.gq.cli.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.support.UsageException;
import io.gq.core.objects.ObjectStore;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    @Test
    void shouldNameItsFlagsInUsageErrors() {
        assertThatThrownBy(() -> options.open(BUCKET, Map.of()))
                .isInstanceOf(UsageException.class)
                .hasMessageEndingWith("or use --s3-credentials-file or --s3-instance-role.");

        options.endpoint = "http://id:hunter2@127.0.0.1:1";
        assertThatThrownBy(() -> options.open(BUCKET, KEYS)).hasMessage("--s3-endpoint must not contain credentials.");
    }
}
