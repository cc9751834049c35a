package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.raft.FakeLeader;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.disk.VoteFile;
import io.gq.raft.disk.WholeFiles;
import io.gq.testing.FaultyFiles;
import io.gq.testing.PowerLostException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogDirectoryTest {

    private static final Path DIRECTORY = Path.of("/current");
    private static final int KEPT = 10;
    private static final int WRITTEN = 40;
    private static final int OPERATIONS_MAX = 8;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveAnIntactLogIfThePowerFailsDuringATruncation(boolean sealed) throws Exception {
        for (int seed = 0; seed < 50 * OPERATIONS_MAX; seed++) {
            FaultyFiles disk = new FaultyFiles(seed);
            LogDirectory log = written(disk, sealed);

            disk.powerOffAt(1 + seed % OPERATIONS_MAX);
            boolean truncated = truncate(log, sealed);
            disk.crash();

            assertThat(RaftLogFiles.verify(disk, DIRECTORY, 1 << 20, KEPT).endIndex())
                    .as("seed %d", seed)
                    .isBetween((long) KEPT, (long) (truncated ? KEPT : WRITTEN + 1));
        }
    }

    /** A sealed segment is followed by an open one. */
    private static LogDirectory written(FaultyFiles disk, boolean sealed) throws IOException {
        disk.createDirectories(DIRECTORY);
        RaftStorageMetadata vote = RaftStorageMetadata.valueOf(1, RaftPeerId.valueOf("1-1"));
        WholeFiles.replace(disk, DIRECTORY.resolve(VoteFile.NAME), VoteFile.encode(vote));
        LogDirectory log = new LogDirectory(disk, DIRECTORY);
        log.start(0);
        log.write(List.of(RaftLogFiles.magic(), entries(0, WRITTEN)));
        if (sealed) {
            log.seal(WRITTEN - 1);
            log.start(WRITTEN);
            log.write(List.of(RaftLogFiles.magic(), entries(WRITTEN, WRITTEN + 1)));
        }
        log.finish();
        disk.syncDirectory(DIRECTORY);
        disk.syncDirectory(Path.of("/"));
        return log;
    }

    /** Returns false if the power fails first. */
    private static boolean truncate(LogDirectory log, boolean sealed) throws IOException {
        GroupLogFiles.Remainder remainder = new GroupLogFiles.Remainder(
                sealed ? LogDirectory.sealedSegment(DIRECTORY, 0, WRITTEN - 1) : LogDirectory.openSegment(DIRECTORY, 0),
                RaftLogFiles.magic().remaining() + entries(0, KEPT).remaining(),
                LogDirectory.sealedSegment(DIRECTORY, 0, KEPT - 1));
        try {
            log.truncate(sealed ? List.of(LogDirectory.openSegment(DIRECTORY, WRITTEN)) : List.of(), remainder);
            return true;
        } catch (PowerLostException e) {
            return false;
        }
    }

    private static ByteBuffer entries(long from, long end) throws IOException {
        return RaftLogFiles.encode(LongStream.range(from, end)
                .mapToObj(index -> FakeLeader.entry(1, index, "x".repeat(200)))
                .toList());
    }
}
