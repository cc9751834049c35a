package io.gq.broker.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.gq.broker.config.ConfigLoader;
import io.gq.broker.config.TestFlags;
import io.gq.broker.config.TieringConfig;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TieringStoresTest {

    private static TieringConfig config(Map<String, String> environment) {
        return ConfigLoader.load(TestFlags.of(), environment).config().tiering();
    }

    /** No test sends a request. */
    private static TieringConfig s3(Path credentials, String addressing) {
        return config(Map.of(
                "GQ_TIERING_LOCATION",
                "s3://bucket/gq",
                "GQ_TIERING_S3_ENDPOINT",
                "http://127.0.0.1:1",
                "GQ_TIERING_S3_ADDRESSING",
                addressing,
                "GQ_TIERING_S3_CREDENTIALS_FILE",
                credentials.toString()));
    }

    @Test
    void shouldNeverCreateTheDirectory(@TempDir Path mount) throws IOException {
        Path root = mount.resolve("gq");

        try (ObjectStore store = TieringStores.open(config(Map.of("GQ_TIERING_LOCATION", root.toString())))) {
            assertThatIOException().isThrownBy(() -> store.put("a", ByteBuffer.allocate(1)));
        }

        assertThat(root).doesNotExist();
    }

    @Test
    void shouldOpenABucketThatIsDownAndNameSettingsInErrors(@TempDir Path directory) throws IOException {
        Path keys = Files.writeString(
                directory.resolve("keys"), "[default]\naws_access_key_id=a\naws_secret_access_key=b\n");

        try (ObjectStore store = TieringStores.open(s3(keys, "path"))) {
            assertThat(store.locationOf("a")).isEqualTo("s3://bucket/gq/a");
        }
        assertThatIOException()
                .isThrownBy(() -> TieringStores.open(s3(keys, "virtual")))
                .withMessageContaining("tiering.s3.addressing virtual needs");
    }
}
