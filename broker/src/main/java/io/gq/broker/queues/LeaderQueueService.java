package io.gq.broker.queues;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.service.ConfirmedLeaders;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.Router;
import io.gq.broker.service.TenantStorage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.QueueImage;
import io.gq.core.BrokerException;
import io.gq.core.Feature;
import io.gq.core.QueueId;
import io.gq.core.queue.BatchTally;
import io.gq.core.queue.Job;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.UnmatchedJobs;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.core.service.QueueService.JobPage;
import io.gq.core.service.QueueService.JobQuery;
import io.gq.core.service.QueueService.NewQueue;
import io.gq.core.service.QueueService.Worker;
import io.gq.core.service.WorkStream;
import io.gq.core.time.Scheduler;
import io.gq.partition.leader.queue.JobLookup;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.state.queue.Lease;
import io.gq.partition.tier.NotLocalException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Serves queues from the partitions that this broker leads. Thread-safe. */
final class LeaderQueueService implements QueueService {

    private static final int UNMATCHED_ROWS_MAX = 20_000;
    private static final int UNMATCHED_GROUPS_MAX = 100;

    /** @param reads may wait for disks */
    record Environment(
            ImageHolder images,
            DiskRoom room,
            TenantStorage tenants,
            Scheduler scheduler,
            LongSupplier nanoTime,
            Executor reads,
            QueueMetrics metrics,
            JobBatchCensus census) {}

    private final Environment env;
    private final QueueAdmin admin;
    private final LedQueues queues;
    private final WorkerRegistry workers;

    LeaderQueueService(Environment env, QueueAdmin admin, LedQueues queues) {
        this.env = env;
        this.admin = admin;
        this.queues = queues;
        this.workers = new WorkerRegistry(env.nanoTime());
    }

    /** Serves share consumers, which are listed among the queues' workers. */
    public ShareDelivery shareDelivery() {
        return new ShareDelivery(env, queues, workers);
    }

    public QueueAdmin admin() {
        return admin;
    }

    @Override
    public CompletableFuture<Queue> create(Principal principal, NewQueue queue) {
        return admin.create(principal, queue);
    }

    @Override
    public void validate(Principal principal, NewQueue queue, int partitions) {
        admin.validate(queue, partitions);
    }

    @Override
    public CompletableFuture<Queue> alter(Principal principal, String name, UnaryOperator<QueuePolicy> change) {
        return admin.alter(principal, name, change);
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String name) {
        return admin.delete(principal, name);
    }

    @Override
    public List<Queue> list(Principal principal) {
        return admin.list();
    }

    @Override
    public Optional<Queue> find(Principal principal, String name) {
        return admin.describe(name);
    }

    @Override
    public int featureLevel() {
        return env.images().level();
    }

    @Override
    public CompletableFuture<Lease> lease(Principal principal, String queue, LeaseRequest request, Duration waitMax) {
        QueueChecks.lease(request);
        QueueId id = id(queue);
        LeaseCall call = new LeaseCall(request, () -> candidates(id), queues.nextTurn(id), env.metrics());
        // The call does not listen to partitions that open after its start; the worker's next one will.
        call.onDone(queues.onOpened(id, () -> call.expire(env.scheduler())));
        CompletableFuture<Lease> response = call.start(env.scheduler(), waitMax);
        call.onDone(workers.polling(id, request));
        return response;
    }

    @Override
    public WorkStream subscribe(
            Principal principal, String queue, LeaseRequest request, Duration creditMax, WorkStream.Receiver receiver) {
        QueueChecks.stream(request, creditMax);
        QueueImage image = queues.require(queue).queue();
        // After a leader change, an older broker would reject the settlement that cleans up after a stream.
        QueueChecks.feature(env.images(), Feature.STORED_TABLES, "a worker's stream");
        if (queues.serving(image.id()).isEmpty()) {
            throw LeaseCall.noPartition();
        }
        return new WorkerStream(
                request,
                creditMax,
                new StreamSource(image, request),
                receiver,
                env.scheduler(),
                env.nanoTime(),
                env.metrics());
    }

    private final class StreamSource implements WorkerStream.Source {
        private final QueueImage queue;
        private final LeaseRequest request;

        StreamSource(QueueImage queue, LeaseRequest request) {
            this.queue = queue;
            this.request = request;
        }

        @Override
        public List<LeaseCall.Candidate> partitions() {
            return candidates(queue.id());
        }

        @Override
        public int nextTurn() {
            return queues.nextTurn(queue.id());
        }

        @Override
        public boolean hasPriorities() {
            return queues.serving(queue.id()).stream()
                    .anyMatch(led -> led.queue().policy().priorities());
        }

        @Override
        public Runnable waiting() {
            return workers.polling(queue.id(), request);
        }

        @Override
        public Runnable onOpened(Runnable listener) {
            return queues.onOpened(queue.id(), listener);
        }

        @Override
        public CompletableFuture<List<@Nullable BrokerException>> settle(
                List<Settlement> settlements, boolean deferrable) {
            return new SettleCall(
                            queues,
                            queue,
                            settlements,
                            (led, part) -> led.leader().settle(part, deferrable && led.ticksOften()))
                    .start();
        }
    }

    private List<LeaseCall.Candidate> candidates(QueueId queue) {
        return queues.serving(queue).stream()
                .map(led -> new LeaseCall.Candidate(
                        led.leader(), led.queue().policy().lease()))
                .toList();
    }

    @Override
    public CompletableFuture<List<@Nullable BrokerException>> settle(
            Principal principal, String queue, List<Settlement> settlements) {
        ClusterImage.PlacedQueue placed = queues.require(queue);
        QueueImage image = placed.queue();
        if (!principal.origin().expected().isEmpty()) { // workers expect nothing, and settle often
            principal.requireExpected(placed.topic().identity());
            principal.requireExpected(image.identity());
        }
        return new SettleCall(
                        queues, image, settlements, (led, part) -> led.leader().settle(part))
                .start();
    }

    @Override
    public Saves saveSteps(
            Principal principal, String queue, List<StepRequest> requests, List<Settlement> settlements) {
        QueueChecks.feature(env.images(), Feature.WORKFLOWS, "a step of a job");
        QueueImage image = queues.require(queue).queue();
        QueueChecks.steps(requests);
        List<QueueLeader> settling = new ArrayList<>();
        var settled = new SettleCall(queues, image, settlements, (led, part) -> {
                    settling.add(led.leader());
                    return led.leader().settleInNextEntry(part);
                })
                .start();
        try {
            return new Saves(StepCalls.save(requests, partition -> queues.serving(image, partition)), settled);
        } finally {
            settling.forEach(QueueLeader::flush); // for the partitions without steps
        }
    }

    @Override
    public CompletableFuture<Void> signal(Principal principal, String queue, JobSignal signal) {
        QueueChecks.feature(env.images(), Feature.WORKFLOWS, "a signal");
        LedQueue led = serving(queue, signal.partition());
        principal.requireExpected(led.queue().identity());
        env.tenants().checkReserve(led.topic().name()); // a job frees its steps only once it has ended
        env.room().check(led.topic(), led.partition());
        return StepCalls.signal(led, signal, env.reads());
    }

    @Override
    public CompletableFuture<List<QueueDepth>> depth(Principal principal, String queue) {
        return read(queues.serving(id(queue)), local -> {
            local.forEach(led -> led.reader().refreshOldest());
            return local.stream().map(led -> led.reader().depth()).toList();
        });
    }

    @Override
    public CompletableFuture<JobPage> jobs(Principal principal, String queue, JobQuery query) {
        QueueChecks.jobs(query);
        List<LedQueue> wanted = queues.serving(id(queue)).stream()
                .filter(led ->
                        query.fromOffsets().isEmpty() || query.fromOffsets().containsKey(led.partition()))
                .toList();
        Function<List<LedQueue>, JobPage> search = led -> new JobSearch(query).run(led);
        if (query.ids().isEmpty()) {
            return read(wanted, search);
        }
        return NotLocalException.retrying(() -> search.apply(wanted), env.reads())
                .thenCompose(page -> query.unconfirmed() || hasAll(page, query.ids())
                        ? CompletableFuture.completedFuture(page)
                        : read(wanted, search));
    }

    private static boolean hasAll(JobPage page, List<String> ids) {
        return page.jobs().stream().map(Job::id).collect(Collectors.toSet()).containsAll(ids);
    }

    @Override
    public CompletableFuture<List<@Nullable String>> otherTypes(
            Principal principal, String queue, int partition, List<KnownJob> jobs) {
        QueueChecks.knownJobs(jobs);
        LedQueue led = serving(queue, partition);
        return NotLocalException.retrying(
                () -> {
                    JobLookup lookup = led.reader().jobs();
                    List<@Nullable String> types = new ArrayList<>();
                    jobs.forEach(job -> types.add(
                            lookup.otherType(job.id(), job.key(), job.type()).orElse(null)));
                    return types;
                },
                env.reads());
    }

    @Override
    public CompletableFuture<BatchTally> batch(Principal principal, String queue, String batch) {
        QueueChecks.feature(env.images(), Feature.JOB_BATCHES, "a batch of jobs");
        QueueChecks.batch(batch);
        return env.census().exact(queues.require(queue), List.of(batch)).thenApply(tallies -> tallies.get(0));
    }

    @Override
    public CompletableFuture<Long> purge(Principal principal, String queue, int partition) {
        QueueChecks.feature(env.images(), Feature.STORED_TABLES, "purging a queue");
        LedQueue led = serving(queue, partition);
        principal.requireExpected(led.queue().identity());

        if (!led.queue().policy().jobs()) {
            return led.leader().purge();
        }
        // Delayed jobs go first, so that one that becomes due meanwhile is purged as a ready job.
        CompletableFuture<Long> cancelled = led.replica().deliveries().cancelAll();
        return cancelled.thenCompose(delayed -> led.leader().purge().thenApply(ready -> delayed + ready));
    }

    @Override
    public CompletableFuture<Long> cancelCompletions(Principal principal, String queue, int partition) {
        LedQueue led = serving(queue, partition);
        principal.requireExpected(led.queue().identity());
        QueueLeader leader = led.leader();
        if (!led.queue().policy().jobs()) {
            return CompletableFuture.completedFuture(0L);
        }
        return leader.confirm()
                .thenComposeAsync(
                        leads -> led.replica().deliveries().completions().cancelAll(), env.reads());
    }

    /** The workers that hold leases here, or have requested some lately. */
    Collection<Worker> localWorkers(QueueImage queue) {
        return workers.list(queue.id(), queues.serving(queue, 0).leader().leasedByWorker())
                .values();
    }

    @Override
    public CompletableFuture<WorkerPage> workers(Principal principal, String queue, String after, int max) {
        QueueChecks.pageSize(max);
        QueueId id = id(queue);
        return read(queues.serving(id), local -> {
            Map<String, Long> leased = new HashMap<>();
            for (LedQueue led : local) {
                led.leader().leasedByWorker().forEach((worker, records) -> leased.merge(worker, records, Long::sum));
            }
            Collection<Worker> rest =
                    workers.list(id, leased).tailMap(after, false).values();
            return new WorkerPage(
                    rest.stream().limit(max).toList(),
                    local.stream().map(LedQueue::partition).toList(),
                    rest.size() > max,
                    after.isEmpty() ? unmatched(local, rest) : List.of());
        });
    }

    private static List<UnmatchedJobs> unmatched(List<LedQueue> local, Collection<Worker> workers) {
        Set<UnmatchedJobs.Abilities> known = workers.stream()
                .filter(worker -> worker.sinceLastPoll() != null)
                .map(worker -> new UnmatchedJobs.Abilities(worker.tags(), worker.types()))
                .collect(Collectors.toSet());
        List<UnmatchedJobs> found = local.stream()
                .flatMap(led -> led.reader().unmatched(known, UNMATCHED_ROWS_MAX / local.size()).stream())
                .toList();
        return UnmatchedJobs.merge(found, List.of()).stream()
                .limit(UNMATCHED_GROUPS_MAX)
                .toList();
    }

    @Override
    public CompletableFuture<LetterScan.Page> deadLetters(Principal principal, LetterScan scan) {
        QueueChecks.feature(env.images(), Feature.STORED_TABLES, "managing dead letters in the broker");
        QueueChecks.scan(scan);
        LedQueue led = serving(scan.queue(), scan.partition());
        principal.requireExpected(led.queue().identity());
        if (scan.action() == LetterScan.Action.REDRIVE) {
            env.tenants().checkRoom(led.topic().name());
            env.room().check(led.topic(), led.partition());
        }
        return led.scan(scan);
    }

    private QueueId id(String queue) {
        return queues.require(queue).queue().id();
    }

    private LedQueue serving(String queue, int partition) {
        ClusterImage.PlacedQueue placed = queues.require(queue);
        return queues.serving(
                placed.queue(), Router.partition(placed.topic(), partition).partition());
    }

    private <T> CompletableFuture<T> read(List<LedQueue> local, Function<List<LedQueue>, T> reader) {
        return ConfirmedLeaders.of(local, led -> led.reader().confirm())
                .thenCompose(confirmed -> NotLocalException.retrying(() -> reader.apply(confirmed), env.reads()));
    }
}
