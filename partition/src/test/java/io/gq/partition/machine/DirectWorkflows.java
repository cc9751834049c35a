package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.log.Slice;
import io.gq.partition.table.Row;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** {@link DirectJobs} with steps. */
final class DirectWorkflows {

    static final Duration WEEK = Duration.ofDays(7);

    /** The tables of steps, copies and series in {@code QueueKeys}. */
    private static final String TABLES = "jpmhcyz";

    final DirectJobs jobs = new DirectJobs(Feature.LEVEL_KNOWN);
    final DirectQueue direct = jobs.direct;

    static StepValue text(String content) {
        return new StepValue(content, true);
    }

    static StepRequest request(Leased job, Kind kind, String name, StepValue value, Duration time, boolean enqueued) {
        return new StepRequest(0, job.from(), job.token(), kind, name, value, time, enqueued);
    }

    Leased start(String id) {
        jobs.enqueue(DirectJobs.job(id));
        return next();
    }

    Leased next() {
        List<Leased> leased = direct.lease("worker", 1);
        assertThat(leased).hasSize(1);
        return leased.get(0);
    }

    CompletableFuture<StepRequest.Saved> send(StepRequest request) {
        return direct.queue.steps().save(List.of(request)).get(0);
    }

    CompletableFuture<StepRequest.Saved> save(Leased job, Kind kind, String name, String value) {
        return send(request(job, kind, name, text(value), Duration.ZERO, false));
    }

    JobStep step(Leased job, String name, String value) {
        return save(job, Kind.STEP, name, value).join().step();
    }

    JobStep beginWait(Leased job, Kind kind, String name, Duration time) {
        return send(request(job, kind, name, StepValue.NONE, time, false))
                .join()
                .step();
    }

    void park(Leased job, Kind kind, String name, Duration time) {
        assertThat(beginWait(job, kind, name, time).state()).isEqualTo(JobStep.State.WAITING);
        release(job);
    }

    /** Returns the name of the children's batch. */
    String fanOut(Leased job, String name) {
        JobStep step = send(request(job, Kind.CHILDREN, name, StepValue.NONE, Duration.ZERO, true))
                .join()
                .step();
        assertThat(step.children()).isNotNull();
        return step.children().batch();
    }

    void release(Leased job) {
        jobs.settle(Settlement.Kind.RELEASE, job, "");
    }

    /** Returns false if the job had the signal already. */
    boolean signal(String id, String name, String value) {
        JobSignal signal = new JobSignal(0, id, id, name, text(value));
        OptionalLong offset = direct.queue.jobs().signalTarget(signal);
        return offset.isPresent()
                && direct.queue.steps().signal(offset.getAsLong(), signal).join();
    }

    /** Returns each step as {@code name=value}, or as {@code name STATE} unless it has completed. */
    static List<String> summary(List<JobStep> steps) {
        return steps.stream()
                .map(step -> step.name()
                        + (step.state() == JobStep.State.COMPLETED
                                ? "=" + step.value().content()
                                : " " + step.state()))
                .toList();
    }

    List<String> stepsOf(String id) {
        return summary(jobs.status(id).workflow().steps());
    }

    /** Deletes as much of the log as retention could, and returns its new start. */
    long trim() {
        PartitionStateMachine machine = direct.group.machine;
        new RetentionProposer(new LeaderContext(machine, direct.group, direct.clock), 0)
                .trimTo(Math.min(machine.highWatermark(), machine.holdOffsetWithoutDelays()))
                .join();
        return machine.logStartOffset();
    }

    List<Row> rows() {
        return LoadedPartition.rowsOf(direct.group).stream()
                .filter(row -> row.key()[0] == 'q' && TABLES.indexOf(row.key()[5]) >= 0)
                .toList();
    }

    /** Loads the rows into another partition, which checks them against each other. */
    LoadedPartition restored() {
        PartitionStateMachine source = direct.group.machine;
        LoadedPartition target = new LoadedPartition();
        long start = source.logStartOffset();
        Slice first = source.read(start, 1);
        if (first.batches().hasRemaining()) {
            target.load(0, first.nextOffset(), first.batches()).join();
        } else if (start > 0) {
            target.load(0, start).join();
        }
        target.copyRecords(source);
        List<Row> rows = LoadedPartition.rowsOf(direct.group);
        for (int i = 0; i < rows.size(); i++) {
            target.put(i, rows.subList(i, i + 1), i == rows.size() - 1).join();
        }
        return target;
    }
}
