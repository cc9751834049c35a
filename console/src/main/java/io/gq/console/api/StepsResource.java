package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Inputs;
import io.gq.console.http.Payload;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.Feature;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.StepLimits;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import io.gq.gateway.queues.LeaseId;
import io.gq.gateway.queues.Leases;
import io.gq.gateway.queues.StepView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores the steps of leased jobs. */
final class StepsResource {

    private static final List<String> KINDS =
            Stream.of(Kind.values()).map(Kind::label).toList();

    private record NewStep(
            @Nullable String lease,
            @Nullable String kind,
            @Nullable String name,
            @Nullable Payload value,
            @Nullable Long durationMs,
            @Nullable Long timeoutMs,
            boolean enqueued) {

        Save save(JobFormat strings) {
            Kind parsed = Kind.valueOf(Inputs.oneOf("kind", requireNonNullElse(kind, Kind.STEP.label()), KINDS)
                    .toUpperCase(Locale.ROOT));
            boolean waits = parsed == Kind.SLEEP || parsed == Kind.SIGNAL;
            Inputs.check(
                    waits == (timeoutMs != null), "Send timeout_ms for a sleep or a signal, and for no other kind.");
            Inputs.check(!waits || durationMs == null, "A sleep or a signal has no duration_ms.");
            long timeMs = timeoutMs != null ? timeoutMs : requireNonNullElse(durationMs, 0L);
            return new Save(
                    LeaseId.parse(Inputs.required("lease", lease)),
                    parsed,
                    Inputs.required("name", name),
                    value == null ? StepValue.NONE : stored(value, strings),
                    Inputs.range(waits ? "timeout_ms" : "duration_ms", timeMs, 0, StepLimits.WAIT_MAX.toMillis()),
                    enqueued);
        }
    }

    private record NewSteps(@Nullable List<NewStep> items) {}

    private record Save(LeaseId lease, Kind kind, String name, StepValue value, long timeMs, boolean enqueued) {

        StepRequest request() {
            return new StepRequest(
                    lease.partition(),
                    lease.offset(),
                    lease.token(),
                    kind,
                    name,
                    value,
                    Duration.ofMillis(timeMs),
                    enqueued);
        }
    }

    private record SaveAll(String queue, List<Save> steps) {}

    private record Outcome(
            @Nullable Problem error,
            @Nullable StepView step,
            @Nullable Integer attempt) {

        static Outcome failed(Problem error) {
            return new Outcome(error, null, null);
        }
    }

    private final Cluster cluster;
    private final Call<SaveAll, List<Outcome>> saveAll;

    StepsResource(Cluster cluster) {
        this.cluster = cluster;
        saveAll = cluster.defineWrite("steps.save-all", SaveAll.class, new TypeReference<>() {}, this::localSaveAll);
    }

    void register(Routes routes) {
        routes.data("/queues/{queue}/steps", this::save);
    }

    /** @param strings the format of a value that is a JSON string */
    static StepValue stored(Payload value, JobFormat strings) {
        return new StepValue(value.text(), value.isString() && strings == JobFormat.TEXT);
    }

    private CompletableFuture<?> save(Request request) {
        cluster.require(Feature.WORKFLOWS, "A step of a job");
        List<NewStep> items =
                Inputs.required("items", request.body(NewSteps.class).items());
        Inputs.range("number of items", items.size(), 0, QueueService.PAGE_MAX);
        QueueService.Queue queue = cluster.queue(request.principal(), request.path("queue"));
        JobFormat strings = StringFormat.of(request);
        List<Save> steps = new ArrayList<>();
        for (NewStep item : items) {
            try {
                steps.add(item.save(strings));
            } catch (BrokerException e) {
                throw Failures.inItem(steps.size(), e);
            }
        }
        return Leases.byPartition(
                        queue,
                        steps,
                        Save::lease,
                        (partition, part) -> cluster.atLeader(
                                request.principal(),
                                queue.topic(),
                                partition,
                                saveAll,
                                new SaveAll(queue.name(), part)),
                        Outcome::failed)
                .thenApply(Page::of);
    }

    private CompletableFuture<List<Outcome>> localSaveAll(Principal principal, SaveAll request) {
        List<CompletableFuture<Outcome>> results = cluster
                .local()
                .queues()
                .saveSteps(
                        principal,
                        request.queue(),
                        request.steps().stream().map(Save::request).toList(),
                        List.of())
                .steps()
                .stream()
                .map(result -> result.handle((saved, failure) -> failure == null
                        ? new Outcome(null, StepView.of(saved.step()), saved.attempts() + 1)
                        : Outcome.failed(Problem.of(failure))))
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    List<Outcome> outcomes =
                            results.stream().map(CompletableFuture::join).toList();
                    Problem first = outcomes.get(0).error();
                    if (first != null
                            && outcomes.stream()
                                    .allMatch(one ->
                                            one.error() != null && one.error().retriable())) {
                        throw first.toException(); // so that the caller waits for the next leader
                    }
                    return outcomes;
                });
    }
}
