package io.gq.partition.leader.append;

import io.gq.partition.machine.command.AppendEffect;
import io.gq.partition.machine.command.BatchDescriptor;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.partition.machine.config.TimestampType;
import io.gq.partition.state.content.Contents;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** Batches that make up one entry. */
final class ProposedEntry {

    private final AppendSession session;
    private final List<WaitingBatch> batches;
    private final long baseOffset;
    private final long timestampMs;
    private final boolean logAppendTime;
    private final int producersMax;
    private final boolean level3;
    private final long forgetBeforeMs;

    ProposedEntry(
            AppendSession session,
            List<WaitingBatch> batches,
            long baseOffset,
            long timestampMs,
            PartitionConfig settings,
            boolean level3,
            long forgetBeforeMs) {
        this.session = session;
        this.batches = batches;
        this.baseOffset = baseOffset;
        this.timestampMs = timestampMs;
        this.logAppendTime = settings.timestampType() == TimestampType.APPEND;
        this.producersMax = settings.producersMax();
        this.level3 = level3;
        this.forgetBeforeMs = forgetBeforeMs;
    }

    AppendSession session() {
        return session;
    }

    List<WaitingBatch> batches() {
        return batches;
    }

    /** An entry as it is proposed. */
    record Encoded(ByteBuffer command, ByteBuffer payload) {}

    /**
     * Writes offsets, term and, where asked for, time into the batches, and lays them end to end.
     *
     * @param inlineBytesMax a payload up to this size is part of the command
     */
    Encoded encode(int inlineBytesMax, Attachments attachments) {
        List<BatchDescriptor> descriptors = new ArrayList<>(batches.size());
        List<AppendEffect> effects = new ArrayList<>(1);
        long offset = baseOffset;
        int bytes = 0;
        int commandBytes = 0;
        for (WaitingBatch batch : batches) {
            descriptors.add(batch.assign(offset, session.term(), logAppendTime ? timestampMs : Appended.NO_TIME));
            batch.addEffectsTo(effects);
            offset += batch.offsets();
            bytes += batch.sizeInBytes();
            commandBytes += batch.commandBytes();
        }
        effects.add(
                level3
                        ? new AppendEffect.Ids(EntryIds.changes(batches))
                        : new AppendEffect.Level2Contents(
                                new Contents(forgetBeforeMs, EntryIds.level2Contents(batches))));
        ByteBuffer payload = join(bytes);
        CRC32C crc = new CRC32C();
        crc.update(payload.duplicate());
        PartitionCommand.Append append = new PartitionCommand.Append(
                timestampMs,
                session.term(),
                baseOffset,
                offset,
                bytes,
                (int) crc.getValue(),
                producersMax,
                descriptors,
                effects,
                null);
        append = attachments.attach(append, payload, commandBytes + Math.min(bytes, inlineBytesMax));
        return bytes > inlineBytesMax
                ? new Encoded(CommandCodec.encode(append), payload)
                : new Encoded(CommandCodec.encode(append.inline(payload)), CommandCodec.payloadPlaceholder());
    }

    private ByteBuffer join(int bytes) {
        if (batches.size() == 1) {
            return batches.get(0).bytes().slice();
        }
        ByteBuffer payload = ByteBuffer.allocate(bytes);
        batches.forEach(b -> payload.put(b.bytes().duplicate()));
        return payload.flip();
    }

    /** Of all batches together. */
    int bytes() {
        return batches.stream().mapToInt(WaitingBatch::sizeInBytes).sum();
    }

    void complete() {
        long offset = baseOffset;
        for (WaitingBatch batch : batches) {
            batch.complete(offset, session.term(), logAppendTime ? timestampMs : Appended.NO_TIME);
            offset += batch.offsets();
        }
    }

    void fail(RuntimeException cause) {
        batches.forEach(b -> b.fail(cause));
    }
}
