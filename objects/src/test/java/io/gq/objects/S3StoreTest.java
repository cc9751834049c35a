package io.gq.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.gq.core.objects.ObjectStore;
import io.gq.testing.ObjectStoreContract;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Needs the S3 server that {@code tests/backup/check.sh} starts on loopback. */
@EnabledIfSystemProperty(named = "gq.s3.port", matches = "\\d+")
class S3StoreTest extends ObjectStoreContract {

    private static final String SECRET = "backup-check-secret";

    private final ObjectStore store = open("s3://backups/contract " + UUID.randomUUID(), SECRET);

    private static ObjectStore open(String location, String secret) {
        String endpoint = "http://127.0.0.1:" + System.getProperty("gq.s3.port");
        return S3Store.open(
                (StoreLocation.Bucket) StoreLocation.parse(location).orElseThrow(),
                new S3Options(endpoint, "us-east-1", "", "", "", false, "", "", ""),
                new S3Caller("test", option -> option, 3, Duration.ofMinutes(1), Duration.ofMinutes(1)),
                Map.of("AWS_ACCESS_KEY_ID", "backup-check", "AWS_SECRET_ACCESS_KEY", secret));
    }

    @Override
    protected ObjectStore store() {
        return store;
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void shouldListMoreThanOnePage() throws IOException {
        List<String> names =
                IntStream.range(10_000, 11_050).mapToObj(n -> "many/" + n).toList();
        for (String name : names) {
            store.put(name, text(""));
        }

        assertThat(names("many/")).isEqualTo(names);
    }

    @Test
    void shouldNotMistakeAMissingBucketOrAWrongKeyForAMissingObject() {
        try (ObjectStore noBucket = open("s3://no-such-bucket", SECRET);
                ObjectStore wrongKey = open("s3://backups", "wrong")) {
            assertThatIOException()
                    .isThrownBy(() -> noBucket.get("a"))
                    .withMessageContainingAll("s3://no-such-bucket/a", "NoSuchBucket");
            assertThatIOException().isThrownBy(() -> noBucket.get("a", 0, 1)).withMessageContaining("NoSuchBucket");
            assertThatIOException()
                    .isThrownBy(() -> wrongKey.get("a"))
                    .withMessageContainingAll("s3://backups/a", "HTTP 403");
        }
    }
}
