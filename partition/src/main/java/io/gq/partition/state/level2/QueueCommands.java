package io.gq.partition.state.level2;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueId;
import io.gq.core.UnsupportedVersionException;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.KeyLimits;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;

/**
 * Encodes a {@link QueueCommand} at feature level 2, where all steps share the same slots.
 *
 * <pre>
 *   queue u128, timeMs i64, steps i32, then each: kind u8, from i64, to i64, token i64, atMs i64, text;
 *     after ENTER: marks i32, then each: key i64, priority u8, tags. Its token and atMs are the key limits
 * </pre>
 */
public final class QueueCommands {

    private static final int OPEN = 1;
    private static final int LEASE = 2;
    private static final int ACKNOWLEDGE = 3;
    private static final int RETURN = 4;
    private static final int RETURN_ALONE = 5;
    private static final int RETRY = 6;
    private static final int EXTEND = 7;
    private static final int BURY = 8;
    private static final int COPIED = 9;
    private static final int DROP = 10;
    private static final int ENTER = 11;
    private static final int LEASE_ENTERED = 12;
    private static final int GIVE_UP = 13;
    private static final int RETURN_CALL = 14;
    private static final int CANCEL = 15;

    private QueueCommands() {}

    private record Slots(int kind, long token, long atMs, String text) {}

    public static void encode(QueueCommand command, Encoder out) {
        out.uuid(command.queue().value()).i64(command.timeMs()).list(command.steps(), QueueCommands::encode);
    }

    public static Encoder encode(QueueStep step, Encoder out) {
        Slots slots = slots(step);
        out.u8(slots.kind());
        if (step instanceof QueueStep.Ranged ranged) {
            out.i64(ranged.offsets().from()).i64(ranged.offsets().to());
        } else {
            long start = step instanceof QueueStep.Open open ? open.start() : 0;
            out.i64(start).i64(start);
        }
        out.i64(slots.token()).i64(slots.atMs()).text(slots.text());
        return step instanceof QueueStep.Enter enter
                ? out.list(
                        enter.marks(),
                        (mark, to) -> to.i64(mark.key()).u8(mark.priority()).text(mark.tags()))
                : out;
    }

    private static Slots slots(QueueStep step) {
        return switch (step.kind()) {
            case OPEN -> new Slots(OPEN, ((QueueStep.Open) step).metadataVersion(), 0, "");
            case DROP -> new Slots(DROP, ((QueueStep.Drop) step).metadataVersion(), 0, "");
            case TICK, COPIED -> new Slots(COPIED, 0, 0, "");
            case ENTER -> {
                KeyLimits limits = ((QueueStep.Enter) step).level2Limits();
                yield new Slots(ENTER, limits.running(), limits.everyUs(), "");
            }
            case GRANT -> {
                var grant = (QueueStep.Grant) step;
                yield new Slots(grant.entered() ? LEASE_ENTERED : LEASE, grant.call(), grant.untilMs(), grant.worker());
            }
            case ACKNOWLEDGE -> {
                var acknowledge = (QueueStep.Acknowledge) step;
                yield new Slots(ACKNOWLEDGE, acknowledge.token(), 0, acknowledge.result());
            }
            case RELEASE -> {
                var release = (QueueStep.Release) step;
                yield new Slots(
                        release.suspicion() > 0 ? RETURN_ALONE : RETURN, release.token(), release.readyMs(), "");
            }
            case RELEASE_CALL -> {
                var release = (QueueStep.ReleaseCall) step;
                yield new Slots(RETURN_CALL, release.call(), release.readyMs(), "");
            }
            case RETRY -> {
                var retry = (QueueStep.Retry) step;
                yield new Slots(RETRY, retry.token(), retry.readyMs(), retry.cause());
            }
            case EXTEND -> {
                var extend = (QueueStep.Extend) step;
                yield new Slots(EXTEND, extend.token(), extend.untilMs(), extend.progress());
            }
            case BURY -> new Slots(BURY, ((QueueStep.Bury) step).token(), 0, ((QueueStep.Bury) step).cause());
            case GIVE_UP -> new Slots(GIVE_UP, 0, 0, ((QueueStep.GiveUp) step).cause());
            case CANCEL -> new Slots(CANCEL, 0, 0, "");
            case CONFIGURE,
                    SAVE,
                    SIGNAL,
                    END_CHILDREN,
                    COPY_RECORD,
                    REINDEX,
                    PURGE,
                    RUN_NOW,
                    SWEEP,
                    REMOVE_LETTER,
                    ADOPT_LETTER,
                    FINISH_ADOPTION,
                    SALT,
                    REMEMBER,
                    OPEN_RANGE,
                    DETACH_LETTER,
                    ATTACH_LETTER,
                    FORGET_LETTER,
                    FORGET_BATCH -> throw unsupported();
        };
    }

    public static BrokerException unsupported() {
        return new BrokerException(
                ErrorCode.UNSUPPORTED_VERSION,
                "This queue operation needs feature level 3. Run gq-admin finalize-upgrade once every broker is upgraded.");
    }

    public static QueueCommand decode(Decoder in) {
        QueueCommand command = new QueueCommand(new QueueId(in.uuid()), in.i64(), in.list(QueueCommands::step));
        if (command.steps().isEmpty()) {
            throw new IllegalArgumentException("a queue command without steps");
        }
        return command;
    }

    private static QueueStep step(Decoder in) {
        int kind = in.u8();
        if (kind < OPEN || kind > CANCEL) {
            throw new UnsupportedVersionException("queue: step of kind " + kind);
        }
        long from = in.i64();
        long to = in.i64();
        long token = in.i64();
        long atMs = in.i64();
        String text = in.text();
        return switch (kind) {
            case OPEN -> new QueueStep.Open(from, token);
            case DROP -> new QueueStep.Drop(token);
            case RETURN_CALL -> new QueueStep.ReleaseCall(token, atMs);
            case ENTER -> {
                KeyLimits limits = new KeyLimits((int) token, atMs);
                yield new QueueStep.Enter(
                        new OffsetRange(from, to),
                        in.list(one -> mark(one.i64(), one.u8(), limits, one.text())),
                        limits);
            }
            case LEASE, LEASE_ENTERED ->
                new QueueStep.Grant(new OffsetRange(from, to), text, token, atMs, kind == LEASE_ENTERED, false);
            case ACKNOWLEDGE -> new QueueStep.Acknowledge(new OffsetRange(from, to), token, text);
            case RETURN, RETURN_ALONE ->
                new QueueStep.Release(new OffsetRange(from, to), token, atMs, kind == RETURN ? 0 : Delivery.SUSPECT);
            case RETRY -> new QueueStep.Retry(new OffsetRange(from, to), token, atMs, text);
            case EXTEND -> new QueueStep.Extend(new OffsetRange(from, to), token, atMs, text, false);
            case BURY -> new QueueStep.Bury(new OffsetRange(from, to), token, text);
            case GIVE_UP -> new QueueStep.GiveUp(new OffsetRange(from, to), text);
            case COPIED -> from == to ? new QueueStep.Tick() : new QueueStep.Copied(new OffsetRange(from, to), null);
            default -> new QueueStep.Cancel(new OffsetRange(from, to));
        };
    }

    /** A mark with what level 2 stores of it. */
    public static Mark mark(long key, int priority, KeyLimits limits, String tags) {
        return new Mark(key, limits.any(), priority, tags, "", "", "", true);
    }
}
