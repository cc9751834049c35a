package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepLimits;
import io.gq.core.queue.StepRequest;
import io.gq.partition.state.queue.ChildBatches;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.Lease;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueResult;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.state.queue.QueueView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Stores steps of leased jobs. For each, it responds with a reader of the outcome, which throws if the step was rejected. */
final class SaveTask implements QueueTask<List<Supplier<StepRequest.Saved>>> {

    /** Only a single value makes a task larger. Either stays within what {@link EntryDraft#BYTES_MAX} leaves. */
    private static final int BYTES_MAX = 40 << 10;

    private static final int STEP_BYTES = 96;
    private static final int UTF8_BYTES_PER_CHAR = 3;

    private final List<StepRequest> requests = new ArrayList<>();
    private int bytes;

    private SaveTask() {}

    /** Splits requests, in order, into tasks that each fit into an entry. */
    static List<SaveTask> of(List<StepRequest> requests) {
        List<SaveTask> tasks = new ArrayList<>();
        for (StepRequest request : requests) {
            int bytes = STEP_BYTES
                    + UTF8_BYTES_PER_CHAR
                            * (request.name().length()
                                    + request.value().content().length());
            if (tasks.isEmpty() || tasks.get(tasks.size() - 1).bytes + bytes > BYTES_MAX) {
                tasks.add(new SaveTask());
            }
            SaveTask task = tasks.get(tasks.size() - 1);
            task.requests.add(request);
            task.bytes += bytes;
        }
        return tasks;
    }

    int size() {
        return requests.size();
    }

    @Override
    public Function<QueueResult, List<Supplier<StepRequest.Saved>>> draft(EntryDraft draft) {
        draft.queue.requireWorkflows();
        if (!draft.queue.policy().jobs()) {
            throw notAJob();
        }
        int[] steps = requests.stream()
                .mapToInt(request -> draft.add(step(request, draft)))
                .toArray();
        return result -> IntStream.range(0, steps.length)
                .<Supplier<StepRequest.Saved>>mapToObj(i -> () -> draft.queue
                        .read(queue -> outcome(
                                queue,
                                requests.get(i),
                                result.rejected().get(steps[i]).isEmpty(),
                                draft.logOriginMs))
                        .orElseThrow(() -> lost(requests.get(i))))
                .toList();
    }

    private static QueueStep step(StepRequest request, EntryDraft draft) {
        return new QueueStep.Save(
                OffsetRange.of(request.offset()),
                request.token(),
                request.kind(),
                request.name(),
                request.value(),
                request.time().toMillis(),
                request.kind() == JobStep.Kind.CHILDREN
                        ? ChildBatches.name(draft.logOriginMs + draft.nowMs, draft.random.nextLong())
                        : "",
                request.enqueued());
    }

    private static StepRequest.Saved outcome(QueueView queue, StepRequest request, boolean fitted, long logOriginMs) {
        Lease lease = queue.lease(request.offset());
        Delivery job = lease == null || lease.token() != request.token()
                ? null
                : queue.delivery(request.offset(), Delivery.State.ACTIVE);
        if (job == null) {
            throw lost(request);
        }
        if (!job.mark().isJob()) {
            throw notAJob();
        }
        JobStep step =
                fitted ? queue.steps(request.offset(), job).find(request.kind(), request.name(), logOriginMs) : null;
        if (step == null) {
            throw StepLimits.exceeded(request.kind(), request.name());
        }
        return new StepRequest.Saved(step, job.attempts());
    }

    private static BrokerException notAJob() {
        return new BrokerException(ErrorCode.INVALID_REQUEST, "Only a job in a job queue can have steps.");
    }

    private static BrokerException lost(StepRequest request) {
        return new BrokerException(
                ErrorCode.LEASE_LOST,
                "The worker no longer holds the job at offset " + request.offset() + " in partition "
                        + request.partition() + ".");
    }
}
