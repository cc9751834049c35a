package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Inputs;
import io.gq.core.ErrorCode;
import io.gq.core.QueueId;
import io.gq.core.queue.Job;
import io.gq.core.queue.Settlement;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.TopicSpec;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.records.Bytes;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lists and changes jobs in a partition that this broker leads. */
record LocalJobs(Cluster cluster) {

    CompletableFuture<QueueScan.Step<JobView>> scan(Principal principal, QueueScan scan) {
        QueueFilter filter = scan.filter();
        if (filter.jobId() == null || filter.key() == null) {
            return read(principal, scan, null, false);
        }
        // A job's status shows only the start of a long key, and either form must find the job.
        return read(principal, scan, filter.key(), false)
                .thenCompose(
                        step -> step.items().isEmpty() ? read(principal, scan, null, false) : completedFuture(step));
    }

    /** The cursors are exclusive upper bounds. */
    CompletableFuture<QueueScan.Step<JobView>> scanNewest(Principal principal, QueueScan scan) {
        return read(principal, scan, null, true);
    }

    private CompletableFuture<QueueScan.Step<JobView>> read(
            Principal principal, QueueScan scan, @Nullable String completeKey, boolean newestFirst) {
        QueueFilter filter = completeKey == null ? scan.filter() : scan.filter().withoutKey();
        boolean byId = filter.jobId() != null;
        boolean sparse = filter.key() != null || filter.type() != null || filter.q() != null || filter.batch() != null;
        long from = scan.cursor().isEmpty() ? 0 : Inputs.number("after", scan.cursor(), 0, Long.MAX_VALUE);
        var query = new QueueService.JobQuery(
                byId ? List.of(filter.jobId()) : List.of(),
                completeKey,
                scan.values(),
                filter.state() == null ? null : Job.State.valueOf(filter.state().toUpperCase(Locale.ROOT)),
                sparse ? QueueService.PAGE_MAX : Math.min(QueueService.PAGE_MAX, scan.limit() + 1),
                Map.of(scan.partition(), from),
                newestFirst);
        int bytesMax = Bytes.complete(cluster, principal);
        QueueId queue = cluster.queue(principal, scan.queue()).id();
        return cluster.local().queues().jobs(principal, scan.queue(), query).thenApply(page -> {
            if (!page.partitions().contains(scan.partition())) {
                throw Cluster.noLeader(scan.queue(), scan.partition());
            }
            List<Job> matches = page.jobs().stream().filter(filter::matches).toList();
            Long next = matches.size() > scan.limit()
                    ? Long.valueOf(matches.get(scan.limit()).offset() + (newestFirst ? 1 : 0))
                    : page.nextOffsets().get(scan.partition());
            return new QueueScan.Step<>(
                    matches.stream()
                            .limit(scan.limit())
                            .map(job -> JobView.of(queue, job, bytesMax))
                            .toList(),
                    next == null ? null : next.toString());
        });
    }

    /** Cancels jobs or ends their delay, and returns the number that changed. Jobs that have moved on are skipped. */
    CompletableFuture<Long> change(Principal principal, QueueService.Queue queue, List<JobView> jobs, boolean cancel) {
        ScheduleService schedules = cluster.local().schedules();
        TopicSpec topic = new TopicSpec(Optional.of(queue.topicId()), queue.topic());
        CompletableFuture<List<Boolean>> delayed = Async.map(
                jobs.stream().filter(job -> job.dueMs() != null).toList(),
                job -> cluster.onWorker(
                                cancel
                                        ? schedules.cancel(principal, topic, job.partition(), job.offset())
                                        : schedules.deliverNow(principal, topic, job.partition(), job.offset()))
                        .handle((done, failure) -> changed(failure, ErrorCode.UNKNOWN_SCHEDULE)));
        List<Settlement> settlements = jobs.stream()
                .filter(job -> job.dueMs() == null)
                .map(job -> new Settlement(
                        cancel ? Settlement.Kind.CANCEL : Settlement.Kind.RUN_NOW,
                        job.partition(),
                        job.offset(),
                        job.offset() + 1,
                        0,
                        Duration.ZERO,
                        ""))
                .toList();
        return cluster.local()
                .queues()
                .settle(principal, queue.name(), settlements)
                .thenCombine(
                        delayed,
                        (failures, outcomes) -> failures.stream()
                                        .filter(failure -> changed(failure, ErrorCode.LEASE_LOST))
                                        .count()
                                + Collections.frequency(outcomes, true));
    }

    private static boolean changed(@Nullable Throwable failure, ErrorCode skipped) {
        if (failure != null) {
            Failures.tolerate(failure, skipped);
        }
        return failure == null;
    }
}
