package io.gq.partition.state.queue;

import io.gq.core.QueueId;
import io.gq.core.queue.LetterId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The steps of one queue in one entry. The level-3 encoding is: queue u128, timeMs i64, steps i32, then for each step its kind as u8 and
 * its components in order, as {@link Encoder} writes them.
 *
 * @param timeMs the log time, which follows the leader's monotonic clock
 */
public record QueueCommand(QueueId queue, long timeMs, List<QueueStep> steps) {

    private static final List<QueueStep.Kind> KINDS = List.of(QueueStep.Kind.values());

    private static final int SALT_BITS = 20;

    public QueueCommand {
        steps = List.copyOf(steps);
    }

    /**
     * Returns the token of the leases that these steps grant in the entry with that index. Tokens rise with the index. The salt tells them
     * from those of another log, which workers may still hold after a restore or a return to copied disks.
     */
    long token(long index) {
        if (steps.isEmpty() || !(steps.get(steps.size() - 1) instanceof QueueStep.Salt salt)) {
            return index;
        }
        return ((index << SALT_BITS) | (salt.bits() & ((1 << SALT_BITS) - 1))) & Long.MAX_VALUE;
    }

    public void encode(Encoder out) {
        out.uuid(queue.value()).i64(timeMs).list(steps, QueueCommand::encode);
    }

    @SuppressWarnings("EnumOrdinal")
    public static Encoder encode(QueueStep step, Encoder out) {
        out.u8(step.kind().ordinal());
        return switch (step.kind()) {
            case TICK, FINISH_ADOPTION, REMEMBER -> out;
            case SALT -> out.i32(((QueueStep.Salt) step).bits());
            case OPEN -> out.i64(((QueueStep.Open) step).start()).i64(((QueueStep.Open) step).metadataVersion());
            case OPEN_RANGE -> {
                var open = (QueueStep.OpenRange) step;
                yield out.i64(open.start()).i64(open.end()).i64(open.metadataVersion());
            }
            case DROP -> out.i64(((QueueStep.Drop) step).metadataVersion());
            case CONFIGURE -> ((QueueStep.Configure) step).layout().encode(out);
            case ENTER -> range(step, out).list(((QueueStep.Enter) step).marks(), Mark::encode);
            case REINDEX -> {
                var reindex = (QueueStep.Reindex) step;
                yield reindex.layout()
                        .encode(range(step, out))
                        .list(reindex.marks(), (one, to) -> one.mark().encode(to.i64(one.offset())));
            }
            case GRANT -> {
                var grant = (QueueStep.Grant) step;
                yield range(step, out)
                        .text(grant.worker())
                        .i64(grant.call())
                        .i64(grant.untilMs())
                        .flag(grant.entered())
                        .flag(grant.confirmsStart());
            }
            case ACKNOWLEDGE -> {
                var acknowledge = (QueueStep.Acknowledge) step;
                yield range(step, out).i64(acknowledge.token()).longText(acknowledge.result());
            }
            case RELEASE -> {
                var release = (QueueStep.Release) step;
                yield range(step, out)
                        .i64(release.token())
                        .i64(release.readyMs())
                        .u8(release.suspicion());
            }
            case RELEASE_CALL ->
                out.i64(((QueueStep.ReleaseCall) step).call()).i64(((QueueStep.ReleaseCall) step).readyMs());
            case RETRY -> {
                var retry = (QueueStep.Retry) step;
                yield range(step, out).i64(retry.token()).i64(retry.readyMs()).text(retry.cause());
            }
            case EXTEND -> {
                var extend = (QueueStep.Extend) step;
                yield range(step, out)
                        .i64(extend.token())
                        .i64(extend.untilMs())
                        .text(extend.progress())
                        .flag(extend.starts());
            }
            case BURY -> range(step, out).i64(((QueueStep.Bury) step).token()).text(((QueueStep.Bury) step).cause());
            case GIVE_UP -> range(step, out).text(((QueueStep.GiveUp) step).cause());
            case COPIED -> {
                LetterId letter = ((QueueStep.Copied) step).letter();
                range(step, out).flag(letter != null);
                yield letter == null ? out : out.letter(letter);
            }
            case CANCEL, PURGE, RUN_NOW -> range(step, out);
            case SWEEP -> out.i64(((QueueStep.Sweep) step).beforeMs());
            case REMOVE_LETTER ->
                out.letter(((QueueStep.RemoveLetter) step).letter()).flag(((QueueStep.RemoveLetter) step).discarded());
            case ADOPT_LETTER ->
                out.letter(((QueueStep.AdoptLetter) step).letter()).i64(((QueueStep.AdoptLetter) step).offset());
            case DETACH_LETTER -> out.letter(((QueueStep.DetachLetter) step).letter());
            case ATTACH_LETTER ->
                out.letter(((QueueStep.AttachLetter) step).detached())
                        .letter(((QueueStep.AttachLetter) step).restored());
            case FORGET_BATCH ->
                out.text(((QueueStep.ForgetBatch) step).batch()).i64(((QueueStep.ForgetBatch) step).changes());
            case FORGET_LETTER -> out.letter(((QueueStep.ForgetLetter) step).detached());
            case SAVE -> {
                var save = (QueueStep.Save) step;
                new StoredStep.Id(save.stepKind(), save.name())
                        .encode(range(step, out).i64(save.token()));
                yield StoredStep.encode(save.value(), out)
                        .i64(save.timeMs())
                        .text(save.batch())
                        .flag(save.enqueued());
            }
            case SIGNAL ->
                StoredStep.encode(
                        ((QueueStep.Signal) step).value(), range(step, out).text(((QueueStep.Signal) step).name()));
            case END_CHILDREN -> StoredStep.encode(((QueueStep.EndChildren) step).counts(), out);
            case COPY_RECORD -> {
                var copy = (QueueStep.CopyRecord) step;
                byte[] bytes = new byte[copy.bytes().remaining()];
                copy.bytes().get(copy.bytes().position(), bytes);
                yield out.i64(copy.offset())
                        .i32(copy.crc())
                        .i32(copy.totalBytes())
                        .i32(copy.position())
                        .i32(bytes.length)
                        .raw(bytes);
            }
        };
    }

    private static Encoder range(QueueStep step, Encoder out) {
        return ((QueueStep.Ranged) step).offsets().encode(out);
    }

    public static QueueCommand decode(Decoder in) {
        return new QueueCommand(new QueueId(in.uuid()), in.i64(), in.list(QueueCommand::step));
    }

    private static QueueStep step(Decoder in) {
        return switch (in.constant(KINDS)) {
            case OPEN -> new QueueStep.Open(in.i64(), in.i64());
            case OPEN_RANGE -> new QueueStep.OpenRange(in.i64(), in.i64(), in.i64());
            case DROP -> new QueueStep.Drop(in.i64());
            case TICK -> new QueueStep.Tick();
            case CONFIGURE -> new QueueStep.Configure(QueueLayout.decode(in));
            case ENTER -> new QueueStep.Enter(OffsetRange.decode(in), in.list(Mark::decode), KeyLimits.NONE);
            case REINDEX ->
                new QueueStep.Reindex(
                        OffsetRange.decode(in),
                        QueueLayout.decode(in),
                        in.list(one -> new QueueStep.Marked(one.i64(), Mark.decode(one))));
            case GRANT ->
                new QueueStep.Grant(OffsetRange.decode(in), in.text(), in.i64(), in.i64(), in.flag(), in.flag());
            case ACKNOWLEDGE -> new QueueStep.Acknowledge(OffsetRange.decode(in), in.i64(), in.longText());
            case RELEASE -> new QueueStep.Release(OffsetRange.decode(in), in.i64(), in.i64(), in.u8());
            case RELEASE_CALL -> new QueueStep.ReleaseCall(in.i64(), in.i64());
            case RETRY -> new QueueStep.Retry(OffsetRange.decode(in), in.i64(), in.i64(), in.text());
            case EXTEND -> new QueueStep.Extend(OffsetRange.decode(in), in.i64(), in.i64(), in.text(), in.flag());
            case BURY -> new QueueStep.Bury(OffsetRange.decode(in), in.i64(), in.text());
            case GIVE_UP -> new QueueStep.GiveUp(OffsetRange.decode(in), in.text());
            case COPIED -> new QueueStep.Copied(OffsetRange.decode(in), in.flag() ? in.letter() : null);
            case CANCEL -> new QueueStep.Cancel(OffsetRange.decode(in));
            case PURGE -> new QueueStep.Purge(OffsetRange.decode(in));
            case RUN_NOW -> new QueueStep.RunNow(OffsetRange.decode(in));
            case SWEEP -> new QueueStep.Sweep(in.i64());
            case REMOVE_LETTER -> new QueueStep.RemoveLetter(in.letter(), in.flag());
            case ADOPT_LETTER -> new QueueStep.AdoptLetter(in.letter(), in.i64());
            case FINISH_ADOPTION -> new QueueStep.FinishAdoption();
            case DETACH_LETTER -> new QueueStep.DetachLetter(in.letter());
            case ATTACH_LETTER -> new QueueStep.AttachLetter(in.letter(), in.letter());
            case FORGET_BATCH -> new QueueStep.ForgetBatch(in.text(), in.i64());
            case FORGET_LETTER -> new QueueStep.ForgetLetter(in.letter());
            case REMEMBER -> new QueueStep.Remember();
            case SALT -> new QueueStep.Salt(in.i32());
            case SAVE ->
                new QueueStep.Save(
                        OffsetRange.decode(in),
                        in.i64(),
                        in.constant(StoredStep.KINDS),
                        in.text(),
                        StoredStep.decodeValue(in),
                        in.i64(),
                        in.text(),
                        in.flag());
            case SIGNAL -> new QueueStep.Signal(OffsetRange.decode(in), in.text(), StoredStep.decodeValue(in));
            case END_CHILDREN -> new QueueStep.EndChildren(StoredStep.decodeCounts(in));
            case COPY_RECORD ->
                new QueueStep.CopyRecord(in.i64(), in.i32(), in.i32(), in.i32(), ByteBuffer.wrap(in.raw(in.i32())));
        };
    }
}
