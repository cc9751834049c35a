package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.GroupId;
import io.gq.testing.FaultyFiles;
import io.gq.testing.ManualScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.Test;

final class LogWriterTest implements LogWriter.Listener {
    private static final Path GROUP = Path.of("/group");

    private final FaultyFiles disk = new FaultyFiles(1);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<Long> payloadFlushes = new ArrayList<>();

    @Test
    void shouldTakeAsManyDiskOperationsForABacklogAsForOneEntry() throws IOException {
        LogWriter writer = open();
        append(writer, 0, 1); // completes the new segment
        append(writer, 1, 2); // creates a file of the write-ahead log
        long before = disk.operations();
        append(writer, 2, 3);
        long forOne = disk.operations() - before;

        append(writer, 3, 1_003);

        assertThat(writer.flushIndex()).isEqualTo(1_002);
        assertThat(disk.operations() - before - forOne).isEqualTo(forOne);
        assertThat(payloadFlushes).containsExactly(0L, 1L, 2L, 1_002L);
    }

    private LogWriter open() throws IOException {
        WriteAheadLog wal = WriteAheadLog.open(new WriteAheadLog.Setup(
                disk,
                Path.of("/wal"),
                group -> GROUP,
                () -> true,
                1 << 20,
                () -> 0,
                scheduler,
                tasks::add,
                tasks::add));
        disk.createDirectories(GROUP);
        GroupLogFiles files = new GroupLogFiles(
                new GroupId(new UUID(1, 2)), disk, GROUP, wal, RaftStorageMetadata.getDefault(), this::failed);
        files.startSegment(0);
        return new LogWriter(files, true, this, tasks::add, scheduler);
    }

    private void append(LogWriter writer, long fromIndex, long toIndex) {
        for (long index = fromIndex; index < toIndex; index++) {
            var unused = writer.append(
                    LogEntryProto.newBuilder().setTerm(1).setIndex(index).build(), null);
        }
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Override
    public CompletableFuture<?> flushPayloads(long index) {
        payloadFlushes.add(index);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void flushed() {}

    @Override
    public void failed(IOException cause) {
        throw new AssertionError(cause);
    }
}
