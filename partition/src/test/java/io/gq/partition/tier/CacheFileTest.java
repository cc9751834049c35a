package io.gq.partition.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.testing.FaultyFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CacheFileTest {

    @Test
    void shouldSyncEveryFourMegabytesUntilASyncFails() throws IOException {
        FaultyFiles files = new FaultyFiles(1);
        files.createDirectories(Path.of("/data"));
        files.failForce(2);
        ByteBuffer chunk = ByteBuffer.allocate(1 << 20);

        try (CacheFile file = new CacheFile(files, Path.of("/data/cache"), 32 << 20)) {
            for (int i = 0; i < 7; i++) {
                file.append(chunk);
            }
            assertThatThrownBy(() -> file.append(chunk)).isInstanceOf(IOException.class);
            for (int i = 0; i < 8; i++) {
                file.append(chunk);
            }
        }

        assertThat(files.forcesAfterFailure()).isZero();
    }
}
