package io.gq.simulation.workload.workflows;

import io.gq.core.ErrorCode;
import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobState;
import io.gq.proto.v1.JobStep;
import io.gq.proto.v1.StepKind;
import io.gq.proto.v1.StepState;
import io.gq.simulation.workload.client.StoredRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What clients have requested for one job, and what the brokers have responded. A request is entered before it is sent. */
final class JobTrail {

    static final long NEVER = Long.MAX_VALUE;

    /** Orders the leases of a job. A restored queue is the next generation, and its tokens start again. */
    record Turn(int generation, long token) implements Comparable<Turn> {

        private static final Comparator<Turn> ORDER =
                Comparator.comparingInt(Turn::generation).thenComparingLong(Turn::token);

        @Override
        public int compareTo(Turn other) {
            return ORDER.compare(this, other);
        }

        boolean isAfter(Turn other) {
            return compareTo(other) > 0;
        }
    }

    record StepId(StepKind kind, String name) {

        static StepId of(JobStep step) {
            return new StepId(step.getKind(), step.getName());
        }

        Optional<JobStep> in(List<JobStep> steps) {
            return steps.stream().filter(step -> equals(of(step))).findFirst();
        }

        @Override
        public String toString() {
            return kind + " '" + name + "'";
        }
    }

    enum Intent {
        COMPLETE,
        REJECT,
        CANCEL,
        RETRY,
        RUN_NOW
    }

    record Request(Intent intent, long sentNs) {}

    /** A request to save a step. No two values of steps and checkpoints are equal. */
    record Write(Turn turn, StepId step, String value, long timeMs, long sentNs) {}

    record Signal(String name, String value, long sentNs) {}

    /** @param attempts the job's failed attempts afterwards */
    record Saved(Write write, JobStep step, int attempts, long seenNs) {}

    /** @param rejection null if the signal was acknowledged; a signal with an unknown outcome has no reply */
    record Reply(Signal signal, @Nullable ErrorCode rejection, long seenNs) {}

    /** @param askedNs the lease began no earlier */
    record Lease(Turn turn, StoredRecord record, List<JobStep> steps, long askedNs, long seenNs) {}

    /** An acknowledged release by a worker that had exactly one waiting step. */
    record Parked(Turn turn, StepId step, long seenNs) {}

    /** It may come from a replaced leader, and then be outdated. */
    record Status(JobInfo info, long seenNs) {}

    /** A step in any response. */
    record Sighting(JobStep step, long seenNs) {}

    final PlannedJob job;
    final List<Request> requests = new ArrayList<>();
    final List<Write> writes = new ArrayList<>();
    final List<Signal> signals = new ArrayList<>();
    final List<Saved> saves = new ArrayList<>();
    final List<Reply> replies = new ArrayList<>();
    final List<Lease> leases = new ArrayList<>();
    final List<Parked> parks = new ArrayList<>();
    final List<Status> statuses = new ArrayList<>();

    /** When its enqueue was first acknowledged. */
    long enqueuedNs = NEVER;

    /** Its status once the queue has finished its work; null until then, or if the job was never stored. */
    @Nullable
    JobInfo last;

    JobTrail(PlannedJob job) {
        this.job = job;
    }

    /** The trail in a restore point whose capture began at this time. Any request may be in it, but only earlier responses must be. */
    JobTrail capturedAt(long beginNs) {
        JobTrail copy = new JobTrail(job);
        copy.requests.addAll(requests);
        copy.writes.addAll(writes);
        copy.signals.addAll(signals);
        copy.saves.addAll(until(beginNs, saves, Saved::seenNs));
        copy.replies.addAll(until(beginNs, replies, Reply::seenNs));
        copy.leases.addAll(until(beginNs, leases, Lease::seenNs));
        copy.parks.addAll(until(beginNs, parks, Parked::seenNs));
        copy.statuses.addAll(until(beginNs, statuses, Status::seenNs));
        copy.enqueuedNs = enqueuedNs <= beginNs ? enqueuedNs : NEVER;
        return copy;
    }

    private static <T> List<T> until(long timeNs, List<T> responses, ToLongFunction<T> seenNs) {
        return responses.stream()
                .filter(one -> seenNs.applyAsLong(one) <= timeNs)
                .toList();
    }

    /** In the order in which they were received. */
    List<Sighting> sightings() {
        List<Sighting> all = new ArrayList<>();
        saves.forEach(saved -> all.add(new Sighting(saved.step, saved.seenNs)));
        leases.forEach(lease -> lease.steps.forEach(step -> all.add(new Sighting(step, lease.seenNs))));
        statuses.forEach(
                status -> status.info.getStepsList().forEach(step -> all.add(new Sighting(step, status.seenNs))));
        all.sort(Comparator.comparingLong(Sighting::seenNs));
        return all;
    }

    boolean requested(Intent intent) {
        return requestedBy(NEVER, intent);
    }

    boolean requestedBy(long timeNs, Intent intent) {
        return requests.stream().anyMatch(request -> request.intent == intent && request.sentNs <= timeNs);
    }

    /** The queue allows more attempts than a run has time for, so a job ends only on request, or by being superseded. */
    boolean mayHaveEndedBy(long timeNs) {
        return Stream.of(Intent.COMPLETE, Intent.REJECT, Intent.CANCEL).anyMatch(end -> requestedBy(timeNs, end));
    }

    boolean endedAs(JobState state) {
        return last != null && last.getState() == state;
    }

    static boolean hasEnded(JobInfo job) {
        return job.getState() == JobState.JOB_STATE_COMPLETED
                || job.getState() == JobState.JOB_STATE_DEAD
                || job.getState() == JobState.JOB_STATE_CANCELLED;
    }

    static boolean hasEnded(JobStep step) {
        return step.getState() == StepState.STEP_STATE_COMPLETED || step.getState() == StepState.STEP_STATE_TIMED_OUT;
    }

    @Override
    public String toString() {
        return job.id();
    }
}
