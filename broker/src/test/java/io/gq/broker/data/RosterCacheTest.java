package io.gq.broker.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.io.NioStorageFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RosterCacheTest {

    @Test
    void shouldReadWhatWasStoredAndNothingThatIsCorrupt(@TempDir Path dir) throws IOException {
        RosterCache empty = RosterCache.load(new NioStorageFiles(), dir);
        RosterCache cache =
                new RosterCache(7, List.of(new NodeId(4), new NodeId(5)), List.of(PeerId.parse("1-00000000000000aa")));

        cache.store(new NioStorageFiles(), dir);

        assertThat(empty.voters()).isEmpty();
        assertThat(RosterCache.load(new NioStorageFiles(), dir)).isEqualTo(cache);
        Path file = dir.resolve("gq.roster");
        Files.writeString(file, Files.readString(file).replace("4 5", "4 6"));
        assertThat(RosterCache.load(new NioStorageFiles(), dir)).isEqualTo(empty);
    }
}
