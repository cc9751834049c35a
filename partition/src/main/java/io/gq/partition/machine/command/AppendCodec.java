package io.gq.partition.machine.command;

import io.gq.core.record.RecordBatch;
import io.gq.partition.machine.command.AppendEffect.Kind;
import io.gq.partition.state.content.Contents;
import io.gq.partition.state.content.IdChanges;
import io.gq.partition.state.delay.DelayChanges;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.Delays;
import io.gq.partition.state.half.HalfChange;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.route.RouteMark;
import io.gq.partition.state.transaction.TransactionTag;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of an append, after the version and the form that {@link CommandForm} describes.
 *
 * <pre>
 *   timestampMs i64, term i64, baseOffset i64, endOffset i64, payloadBytes i32, payloadCrc u32, producersMax i32, batches i32
 *   each batch: bytes i32, offsets i32, maxTimestampMs i64, flags u8,
 *               if bit 0 is set: producerId i64, producerEpoch i16, baseSequence i32
 *               if bit 1 is set (from feature level 3): {@link TransactionTag}
 *   the form's {@link AppendSections}, and the payload if the form is inline
 * </pre>
 */
final class AppendCodec {

    private static final int APPEND_BYTES = 2 + 4 * Long.BYTES + 4 * Integer.BYTES;
    private static final int BATCH_BYTES = 2 * Integer.BYTES + Long.BYTES + 1;
    private static final int PRODUCER_BYTES = Long.BYTES + Short.BYTES + Integer.BYTES;

    private static final int IDEMPOTENT = 1;
    private static final int TAGGED = 2;

    private static final byte[] NO_SECTIONS = {};

    private AppendCodec() {}

    static ByteBuffer encode(PartitionCommand.Append append) {
        CommandForm form = CommandForm.of(append);
        byte[] sections = writeSections(form.sections(), append);
        ByteBuffer payload = append.payload();
        int bytes = APPEND_BYTES + sections.length + (payload == null ? 0 : payload.remaining());
        for (BatchDescriptor batch : append.batches()) {
            bytes += BATCH_BYTES + (batch.idempotent() ? PRODUCER_BYTES : 0);
            bytes += batch.transaction() == null ? 0 : batch.transaction().encode().length;
        }
        ByteBuffer out = ByteBuffer.allocate(bytes).put(CommandForm.VERSION).put(form.code());
        out.putLong(append.timestampMs()).putLong(append.term());
        out.putLong(append.baseOffset()).putLong(append.endOffset());
        out.putInt(append.payloadBytes()).putInt(append.payloadCrc()).putInt(append.producersMax());
        out.putInt(append.batches().size());
        for (BatchDescriptor batch : append.batches()) {
            out.putInt(batch.bytes()).putInt(batch.offsets()).putLong(batch.maxTimestampMs());
            out.put((byte) ((batch.idempotent() ? IDEMPOTENT : 0) | (batch.transaction() == null ? 0 : TAGGED)));
            if (batch.idempotent()) {
                out.putLong(batch.producerId()).putShort(batch.producerEpoch()).putInt(batch.baseSequence());
            }
            if (batch.transaction() != null) {
                out.put(batch.transaction().encode());
            }
        }
        out.put(sections);
        if (payload != null) {
            out.put(payload.duplicate());
        }
        return out.flip();
    }

    private static byte[] writeSections(AppendSections sections, PartitionCommand.Append append) {
        if (sections.kinds().isEmpty()) {
            return NO_SECTIONS;
        }
        Encoder out = new Encoder();
        sections.kinds().forEach(kind -> write(kind, append, out));
        return out.toArray();
    }

    /** Writes all effects of one kind. */
    private static Encoder write(Kind kind, PartitionCommand.Append append, Encoder out) {
        return switch (kind) {
            case WAITS -> joined(append.effects(AppendEffect.Waits.class)).encode(out);
            case CONTENTS -> {
                List<AppendEffect.Level2Contents> only = append.effects(AppendEffect.Level2Contents.class);
                yield (only.isEmpty() ? Contents.NONE : only.get(0).contents()).encode(out);
            }
            case IDS -> append.ids().encode(out);
            case DELAY ->
                out.list(
                        append.effects(AppendEffect.Delay.class),
                        (one, to) -> one.changes().encode(to));
            case HALF ->
                out.list(
                        append.effects(AppendEffect.Half.class),
                        (one, to) -> one.change().encode(to));
            case QUEUE ->
                out.list(
                        append.effects(AppendEffect.Queue.class),
                        (one, to) -> one.command().encode(to));
            case ROUTE ->
                out.list(
                        append.effects(AppendEffect.Route.class),
                        (one, to) -> one.mark().encode(to));
        };
    }

    private static List<? extends AppendEffect> read(Kind kind, ByteBuffer bytes) {
        Decoder in = new Decoder(bytes);
        return switch (kind) {
            case WAITS -> List.of(new AppendEffect.Waits(Delays.decode(bytes)));
            case CONTENTS -> List.of(new AppendEffect.Level2Contents(Contents.decode(bytes)));
            case IDS -> List.of(new AppendEffect.Ids(IdChanges.decode(in)));
            case DELAY -> in.list(one -> new AppendEffect.Delay(DelayChanges.decode(one)));
            case HALF -> in.list(one -> new AppendEffect.Half(HalfChange.decode(one)));
            case QUEUE -> in.list(one -> new AppendEffect.Queue(QueueCommand.decode(one)));
            case ROUTE -> in.list(one -> new AppendEffect.Route(RouteMark.decode(one)));
        };
    }

    private static Delays joined(List<AppendEffect.Waits> waits) {
        List<DelayedBatch> ended = new ArrayList<>();
        List<DelayedBatch> begun = new ArrayList<>();
        for (AppendEffect.Waits one : waits) {
            ended.addAll(one.delays().ended());
            begun.addAll(one.delays().begun());
        }
        return new Delays(ended, begun);
    }

    static PartitionCommand.Append decode(CommandForm form, ByteBuffer in) throws MalformedCommandException {
        AppendSections sections = form.sections();
        PartitionCommand.Append append = append(in);
        boolean tagged = append.transactional();
        if (!sections.kinds().isEmpty()) {
            List<AppendEffect> effects = new ArrayList<>();
            sections.kinds().forEach(kind -> effects.addAll(read(kind, in)));
            append = append.with(effects);
            if (AppendSections.of(append.effects(), tagged && sections.allowsTags()) != sections) {
                throw new IllegalArgumentException(sections.unneeded());
            }
        }
        if (form.inline()) {
            append = inline(append, in);
        }
        if (tagged && !sections.allowsTags()) {
            throw new IllegalArgumentException("a transactional batch in an append of kind " + form.code());
        }
        return append;
    }

    private static PartitionCommand.Append inline(PartitionCommand.Append append, ByteBuffer in)
            throws MalformedCommandException {
        if (in.remaining() < append.payloadBytes()) {
            throw new MalformedCommandException(
                    "command: carries " + in.remaining() + " bytes (expected: " + append.payloadBytes() + ")", false);
        }
        ByteBuffer payload = in.slice(in.position(), append.payloadBytes()).asReadOnlyBuffer();
        in.position(in.position() + append.payloadBytes());
        return append.inline(payload);
    }

    private static PartitionCommand.Append append(ByteBuffer in) throws MalformedCommandException {
        long timestampMs = in.getLong();
        long term = in.getLong();
        long baseOffset = in.getLong();
        long endOffset = in.getLong();
        int payloadBytes = in.getInt();
        int payloadCrc = in.getInt();
        int producersMax = in.getInt();
        int count = in.getInt();
        if (count < 1 || count > in.remaining() / BATCH_BYTES) {
            throw new MalformedCommandException(
                    "command: " + count + " batches in " + in.remaining() + " bytes", false);
        }
        List<BatchDescriptor> batches = new ArrayList<>(count);
        long bytes = 0;
        long offsets = 0;
        for (int i = 0; i < count; i++) {
            BatchDescriptor batch = batch(in);
            if (batch.bytes() < RecordBatch.HEADER_BYTES || batch.offsets() < 1 || !isProducerWhole(batch)) {
                throw new MalformedCommandException("command: " + batch, false);
            }
            bytes += batch.bytes();
            offsets += batch.offsets();
            batches.add(batch);
        }
        if (bytes != payloadBytes
                || baseOffset < 0
                || endOffset < baseOffset
                || offsets != endOffset - baseOffset
                || producersMax < 1) {
            throw new MalformedCommandException(
                    "command: offsets [" + baseOffset + "," + endOffset + "), payload " + payloadBytes + ", batches of "
                            + offsets + " offsets and " + bytes + " bytes, producersMax " + producersMax,
                    false);
        }
        return new PartitionCommand.Append(
                timestampMs, term, baseOffset, endOffset, payloadBytes, payloadCrc, producersMax, batches);
    }

    /** Whoever says that a producer is idempotent names it. */
    private static boolean isProducerWhole(BatchDescriptor batch) {
        return batch.idempotent()
                ? batch.producerId() >= 0
                : batch.producerEpoch() == RecordBatch.NO_PRODUCER_EPOCH
                        && batch.baseSequence() == RecordBatch.NO_SEQUENCE;
    }

    private static BatchDescriptor batch(ByteBuffer in) {
        int bytes = in.getInt();
        int offsets = in.getInt();
        long maxTimestampMs = in.getLong();
        int flags = in.get();
        BatchDescriptor batch = (flags & ~TAGGED) == 0
                ? new BatchDescriptor(
                        bytes,
                        offsets,
                        maxTimestampMs,
                        RecordBatch.NO_PRODUCER_ID,
                        RecordBatch.NO_PRODUCER_EPOCH,
                        RecordBatch.NO_SEQUENCE)
                : new BatchDescriptor(bytes, offsets, maxTimestampMs, in.getLong(), in.getShort(), in.getInt());
        return (flags & TAGGED) == 0 ? batch : batch.in(TransactionTag.decode(new Decoder(in)));
    }
}
