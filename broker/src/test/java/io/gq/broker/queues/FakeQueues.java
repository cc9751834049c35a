package io.gq.broker.queues;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.queue.BatchTally;
import io.gq.core.queue.Job;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.queue.StepRequest;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.WorkStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Queues answered by hand. */
final class FakeQueues implements QueueService {

    final List<Settlement> settled = new ArrayList<>();

    /** The batch of every lease, and the payload of every job. */
    volatile ByteBuffer content = ByteBuffer.wrap(new byte[] {1, 2});

    @Override
    public CompletableFuture<Queue> create(Principal principal, NewQueue queue) {
        return unknown(queue.name());
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String name) {
        return unknown(name);
    }

    @Override
    public List<Queue> list(Principal principal) {
        return List.of();
    }

    @Override
    public Optional<Queue> find(Principal principal, String name) {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<Lease> lease(Principal principal, String queue, LeaseRequest request, Duration waitMax) {
        return CompletableFuture.completedFuture(lease());
    }

    private Lease lease() {
        Leased leased = new Leased(3, 10, 12, 77, 1, Leased.Isolation.SUSPECT, content);
        return new Lease(List.of(leased), Duration.ofSeconds(9));
    }

    @Override
    public WorkStream subscribe(
            Principal principal, String queue, LeaseRequest request, Duration creditMax, WorkStream.Receiver receiver) {
        receiver.send(null, List.of());
        return new WorkStream() {
            @Override
            public void credit(long limit, long clockMs) {
                receiver.send(new Delivery(lease(), clockMs), List.of());
            }

            @Override
            public void settle(long id, List<Settlement> settlements, boolean deferrable) {}

            @Override
            public void resume() {}

            @Override
            public void finish(@Nullable BrokerException cause) {
                receiver.ended(cause);
            }
        };
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> settle(
            Principal principal, String queue, List<Settlement> settlements) {
        settled.addAll(settlements);
        List<@Nullable BrokerException> answers = new ArrayList<>();
        settlements.forEach(one ->
                answers.add(one.token() == 77 ? null : new BrokerException(ErrorCode.LEASE_LOST, "another one's")));
        return CompletableFuture.completedFuture(answers);
    }

    @Override
    public CompletableFuture<List<QueueDepth>> depth(Principal principal, String queue) {
        return CompletableFuture.completedFuture(
                List.of(new QueueDepth(3, 1, 2, 3, 4, 5, 6, 7, 8, 9, Duration.ofSeconds(7))));
    }

    @Override
    public CompletableFuture<List<@Nullable String>> otherTypes(
            Principal principal, String queue, int partition, List<KnownJob> jobs) {
        return unknown(queue);
    }

    @Override
    public Saves saveSteps(
            Principal principal, String queue, List<StepRequest> requests, List<Settlement> settlements) {
        return new Saves(List.of(unknown(queue)), settle(principal, queue, settlements));
    }

    @Override
    public CompletableFuture<Void> signal(Principal principal, String queue, JobSignal signal) {
        return unknown(queue);
    }

    @Override
    public CompletableFuture<JobPage> jobs(Principal principal, String queue, JobQuery query) {
        Job job = new Job(
                "id",
                "id",
                "",
                0,
                3,
                10,
                Job.State.PENDING,
                0,
                "",
                0,
                0,
                List.of(),
                "",
                null,
                content,
                Job.Times.UNKNOWN,
                "",
                "");
        return CompletableFuture.completedFuture(new JobPage(List.of(job), List.of(3), Map.of()));
    }

    @Override
    public CompletableFuture<Queue> alter(Principal principal, String name, UnaryOperator<QueuePolicy> change) {
        return unknown(name);
    }

    @Override
    public CompletableFuture<BatchTally> batch(Principal principal, String queue, String batch) {
        return CompletableFuture.completedFuture(BatchTally.NONE);
    }

    @Override
    public CompletableFuture<Long> cancelCompletions(Principal principal, String queue, int partition) {
        return CompletableFuture.completedFuture(0L);
    }

    @Override
    public CompletableFuture<Long> purge(Principal principal, String queue, int partition) {
        return unknown(queue);
    }

    @Override
    public CompletableFuture<WorkerPage> workers(Principal principal, String queue, String after, int max) {
        return unknown(queue);
    }

    @Override
    public CompletableFuture<LetterScan.Page> deadLetters(Principal principal, LetterScan scan) {
        return unknown(scan.queue());
    }

    @Override
    public int featureLevel() {
        return Feature.LEVEL_KNOWN;
    }

    @Override
    public void validate(Principal principal, NewQueue queue, int partitions) {}

    private static <T> CompletableFuture<T> unknown(String queue) {
        return CompletableFuture.failedFuture(new BrokerException(ErrorCode.UNKNOWN_QUEUE, "queue: " + queue));
    }
}
