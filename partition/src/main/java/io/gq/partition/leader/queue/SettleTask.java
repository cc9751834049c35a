package io.gq.partition.leader.queue;

import io.gq.core.Feature;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.Settlement;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueResult;
import io.gq.partition.state.queue.QueueStep;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Turns settlements into steps, and responds with the offsets of each that the worker no longer held. */
final class SettleTask implements QueueTask<List<SettleTask.Rejected>> {

    /** Only a single result makes a task larger. Either stays within what {@link EntryDraft#BYTES_MAX} leaves. */
    private static final int BYTES_MAX = 40 << 10;

    private static final int STEP_BYTES = 44;
    private static final int UTF8_BYTES_PER_CHAR = 3;
    private static final List<Delivery.State> LEASED = List.of(Delivery.State.LEASED);

    /** The libraries of 0.4.0 send too many spaces in place of any result that they drop. */
    private static final String DROPPED_BY_WORKER = "the worker dropped it, and its log has the reason";

    private final List<Piece> pieces = new ArrayList<>();
    private int bytes;

    /** @param settlement its index in the request */
    record Rejected(int settlement, OffsetRange offsets) {}

    /** The part of a settlement that one step covers. Every retried record needs its own, because each has its own backoff. */
    private record Piece(int index, Settlement settlement, OffsetRange offsets, String text) {}

    private SettleTask() {}

    /** Splits a request into tasks that each fit into an entry. */
    static List<SettleTask> of(List<Settlement> settlements) {
        List<SettleTask> tasks = new ArrayList<>(List.of(new SettleTask()));
        for (int i = 0; i < settlements.size(); i++) {
            Settlement settlement = settlements.get(i);
            String text = limited(settlement, true);
            int bytes = STEP_BYTES + UTF8_BYTES_PER_CHAR * text.length();
            long size = settlement.kind() == Settlement.Kind.RETRY ? 1 : settlement.to() - settlement.from();
            for (long from = settlement.from(); from < settlement.to(); from += size) {
                int taken = tasks.get(tasks.size() - 1).bytes;
                if (taken > 0 && taken + bytes > BYTES_MAX) {
                    tasks.add(new SettleTask());
                }
                SettleTask task = tasks.get(tasks.size() - 1);
                task.pieces.add(new Piece(i, settlement, new OffsetRange(from, from + size), text));
                task.bytes += bytes;
            }
        }
        return tasks;
    }

    /** @param details whether the cluster has {@link Feature#JOB_DETAILS} */
    private static String limited(Settlement settlement, boolean details) {
        String text = settlement.text();
        return switch (settlement.kind()) {
            case ACKNOWLEDGE ->
                details
                        ? result(settlement).text()
                        : truncated(new JobResult(settlement.resultKind(), text).plainText());
            case RETRY, REJECT -> shortened(text, details ? Settlement.CAUSE_MAX : Settlement.TEXT_MAX);
            default -> shortened(text, Settlement.TEXT_MAX);
        };
    }

    /** A part of a result would be taken for the whole, and a rejection would run the job again. */
    private static JobResult result(Settlement settlement) {
        String text = settlement.text();
        if (settlement.resultKind() == JobResult.Kind.DROPPED) {
            return new JobResult(JobResult.Kind.DROPPED, shortened(text, Settlement.TEXT_MAX));
        }
        boolean fits = UTF8_BYTES_PER_CHAR * (long) text.length() <= Settlement.RESULT_BYTES_MAX
                || text.getBytes(StandardCharsets.UTF_8).length <= Settlement.RESULT_BYTES_MAX;
        return fits
                ? new JobResult(settlement.resultKind(), text)
                : new JobResult(JobResult.Kind.DROPPED, text.isBlank() ? DROPPED_BY_WORKER : JobResult.TOO_LARGE);
    }

    private static String truncated(String result) {
        return result.substring(0, Math.min(result.length(), Settlement.RESULT_MAX));
    }

    private static String stored(JobResult result, EntryDraft draft) {
        return draft.queue.machine().features().has(Feature.RESULT_KINDS)
                ? StoredResults.encode(result)
                : result.plainText();
    }

    /** Keeps both ends of a long text: an exception starts with its point, and a program's output ends with it. */
    private static String shortened(String text, int max) {
        if (text.length() <= max) {
            return text;
        }
        String start = text.substring(0, max / 3) + " ... ";
        return start + text.substring(text.length() - (max - start.length()));
    }

    @Override
    public Function<QueueResult, List<Rejected>> draft(EntryDraft draft) {
        int[] steps = new int[pieces.size()];
        for (int i = 0; i < steps.length; i++) {
            steps[i] = draft.add(step(pieces.get(i), draft));
            draft.settles |=
                    RepeatedSettlements.isRepeatable(pieces.get(i).settlement().kind());
        }
        return result -> {
            List<Rejected> rejected = new ArrayList<>();
            for (int i = 0; i < steps.length; i++) {
                for (OffsetRange range : result.rejected().get(steps[i])) {
                    rejected.add(new Rejected(pieces.get(i).index(), range));
                }
            }
            return rejected;
        };
    }

    private static QueueStep step(Piece piece, EntryDraft draft) {
        Settlement.Kind kind = piece.settlement().kind();
        OffsetRange offsets = piece.offsets();
        long token = piece.settlement().token();
        Duration delay = piece.settlement().delay();
        boolean details =
                draft.queue.level3() && draft.queue.machine().features().has(Feature.JOB_DETAILS);
        String text = details ? piece.text() : limited(piece.settlement(), false);
        return switch (kind) {
            case ACKNOWLEDGE ->
                new QueueStep.Acknowledge(offsets, token, details ? stored(result(piece.settlement()), draft) : text);
            case RELEASE -> new QueueStep.Release(offsets, token, draft.nowMs + delay.toMillis(), 0);
            case EXTEND, START ->
                new QueueStep.Extend(
                        offsets,
                        token,
                        draft.nowMs + (delay.isZero() ? draft.queue.policy().lease() : delay).toMillis(),
                        text,
                        kind == Settlement.Kind.START);
            case RETRY -> {
                // The worker learned its token from an applied entry, so no forecast is needed.
                Delivery delivery = draft.queue
                        .read(queue -> queue.delivery(offsets.from(), LEASED))
                        .orElse(null);
                yield delivery == null
                        ? new QueueStep.Retry(offsets, token, draft.nowMs, "")
                        : draft.failure(offsets.from(), delivery, token, delay, text);
            }
            case REJECT -> new QueueStep.Bury(offsets, token, text);
            case CANCEL -> new QueueStep.Cancel(offsets);
            case RUN_NOW -> new QueueStep.RunNow(offsets);
            // Logged even if the draft shows no such lease: the entry that grants it may be in doubt.
            case UNRECEIVED -> new QueueStep.ReleaseCall(token, draft.nowMs);
            // Once this is applied, so is every earlier grant, and an UnreceivedTask can find them.
            case UNRECEIVED_AFTER -> new QueueStep.Tick();
        };
    }
}
