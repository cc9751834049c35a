package io.gq.partition.machine;

import io.gq.core.UnsupportedVersionException;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.FileWrite;
import io.gq.core.replication.PayloadStore;
import io.gq.partition.log.DamagedLogException;
import io.gq.partition.log.SegmentedLog;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.MalformedCommandException;
import io.gq.partition.machine.command.PartitionCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The log as its host writes it. */
final class PartitionPayloads implements PayloadStore {

    private final SegmentedLog log;

    PartitionPayloads(SegmentedLog log) {
        this.log = log;
    }

    @Override
    public CompletableFuture<Void> write(long term, long index, ByteBuffer command, ByteBuffer payload) {
        try {
            PartitionCommand decoded = CommandCodec.decode(command);
            return switch (decoded.kind()) {
                case APPEND -> {
                    PartitionCommand.Append append = (PartitionCommand.Append) decoded;
                    ByteBuffer carried = append.payload();
                    yield log.write(append.stored(term, index), carried == null ? payload : carried);
                }
                case ASSIGN, ROUTING, TIER, TRIM, QUEUE, CANCEL, DELAY, IDS, COMPACT, LOAD, HALF ->
                    CompletableFuture.failedFuture(
                            new IllegalArgumentException("entry " + index + ": payload without batches"));
            };
        } catch (MalformedCommandException e) {
            return CompletableFuture.failedFuture(
                    e.unknown() ? new UnsupportedVersionException("entry " + index + ": " + e.getMessage()) : e);
        }
    }

    @Override
    public CompletableFuture<ByteBuffer> read(long term, long index) {
        try {
            return CompletableFuture.completedFuture(log.payload(term, index));
        } catch (DamagedLogException e) {
            return CompletableFuture.failedFuture(new DamagedReplicaException(String.valueOf(e.getMessage())));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<ByteBuffer> read(long term, long index, ByteBuffer command) {
        return CommandCodec.carriesPayload(command)
                ? CompletableFuture.completedFuture(CommandCodec.payloadPlaceholder())
                : read(term, index);
    }

    @Override
    public void truncate(long index) {
        log.truncate(index);
    }

    @Override
    public CompletableFuture<Void> flush(long index) {
        return log.flush(index);
    }

    @Override
    public @Nullable List<FileWrite> journal(int bytesMax) {
        return log.journal(bytesMax);
    }

    @Override
    public void syncJournaled() throws IOException {
        log.syncJournaled();
    }

    @Override
    public void leaveJournaled() {
        log.leaveJournaled();
    }

    @Override
    public void purged(long index) {
        log.disposal().purged(index);
    }
}
