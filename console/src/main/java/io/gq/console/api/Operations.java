package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs bulk changes in the background. An operation lives in the memory of the broker that started it. Thread-safe. */
final class Operations {

    private static final Logger LOG = LoggerFactory.getLogger(Operations.class);
    private static final int RUNNING_MAX = 16;
    private static final int KEPT_MAX = 100;
    private static final int FINDINGS_MAX = 100;
    private static final Pattern ID = Pattern.compile("([1-9]\\d{0,8})-\\w+");

    private record Operation(
            String id,
            String action,
            String target,
            String state,
            long total,
            long done,
            long startedMs,
            @Nullable Problem error,
            @Nullable List<String> findings) {}

    private record Lookup(String id, boolean cancel) {}

    /** The progress of one operation. */
    static final class Progress {
        private final Principal owner;
        private final Operation initial;
        private final List<String> findings = new ArrayList<>();
        private long done;
        private boolean cancelled;
        private boolean ended;
        private @Nullable Problem error;

        private Progress(Principal owner, Operation initial) {
            this.owner = owner;
            this.initial = initial;
        }

        /** The same user may return from another address or with another credential. */
        private boolean belongsTo(Principal principal) {
            return owner.type().equals(principal.type()) && owner.name().equals(principal.name());
        }

        /** Counts acknowledged changes. After a failure the operation continues, and ends as failed. */
        synchronized void add(long count, @Nullable Problem failure) {
            done += count;
            error = error == null ? failure : error;
        }

        /** Keeps the first findings. */
        synchronized void report(String finding) {
            if (findings.size() < FINDINGS_MAX) {
                findings.add(finding);
            }
        }

        synchronized long remaining() {
            return initial.total() - done;
        }

        synchronized boolean cancelled() {
            return cancelled;
        }

        private synchronized void cancel() {
            cancelled |= !ended;
        }

        private synchronized boolean running() {
            return !ended;
        }

        private synchronized void end(@Nullable Throwable failure) {
            add(0, failure == null ? null : Problem.of(failure));
            ended = true;
        }

        private synchronized Operation view() {
            String outcome = cancelled ? "cancelled" : "completed";
            String state = error == null ? outcome : "failed";
            return new Operation(
                    initial.id(),
                    initial.action(),
                    initial.target(),
                    ended ? state : "running",
                    initial.total(),
                    done,
                    initial.startedMs(),
                    error,
                    findings.isEmpty() ? null : List.copyOf(findings));
        }
    }

    private final Cluster cluster;
    private final Map<String, Progress> operations = new LinkedHashMap<>();
    private final Call<Lookup, Operation> get;
    private final Call<Void, List<Operation>> list;

    Operations(Cluster cluster) {
        this.cluster = cluster;
        get = cluster.defineWrite("operations.get", Lookup.class, new TypeReference<>() {}, this::localGet);
        list = cluster.defineRead(
                "operations.list",
                Void.class,
                new TypeReference<>() {},
                (principal, none) -> completedFuture(localList(principal)));
    }

    void register(Routes routes) {
        routes.get(
                "/operations",
                request -> cluster.gather(request.principal(), list, null)
                        .thenApply(gathered -> Page.of(gathered.results().values().stream()
                                .flatMap(List::stream)
                                .sorted(Comparator.comparingLong(Operation::startedMs)
                                        .reversed())
                                .toList())));
        routes.get("/operations/{operation}", request -> find(request, false));
        routes.change("DELETE", "/operations/{operation}", request -> find(request, true));
    }

    Response start(
            Principal principal,
            String action,
            String target,
            long total,
            Function<Progress, CompletableFuture<?>> work) {
        String id = cluster.self() + "-" + cluster.randomId();
        Progress progress = new Progress(
                principal,
                new Operation(
                        id,
                        action,
                        target,
                        "running",
                        total,
                        0,
                        cluster.backend().clock().millis(),
                        null,
                        null));
        admit(id, progress);
        Async.onDone(completedFuture(progress).thenCompose(work::apply), (done, failure) -> {
            progress.end(failure);
            Operation ended = progress.view();
            LOG.info(
                    "bulk change ended principal={} action={} target={} state={} done={}",
                    principal,
                    action,
                    target,
                    ended.state(),
                    ended.done());
        });
        return new Response(202, progress.view());
    }

    private synchronized void admit(String id, Progress progress) {
        if (operations.values().stream().filter(Progress::running).count() >= RUNNING_MAX) {
            throw new BrokerException(
                    ErrorCode.THROTTLED, "This broker already runs " + RUNNING_MAX + " bulk changes.");
        }
        if (operations.size() >= KEPT_MAX) {
            operations.values().stream()
                    .filter(old -> !old.running())
                    .findFirst()
                    .ifPresent(old -> operations.remove(old.initial.id()));
        }
        operations.put(id, progress);
    }

    private CompletableFuture<?> find(Request request, boolean cancel) {
        String id = request.path("operation");
        Matcher parts = ID.matcher(id);
        if (!parts.matches()) {
            throw Failures.notFound("Operation", id);
        }
        return cluster.at(
                new NodeId(Integer.parseInt(parts.group(1))), request.principal(), get, new Lookup(id, cancel));
    }

    private synchronized CompletableFuture<Operation> localGet(Principal principal, Lookup lookup) {
        Progress progress = operations.get(lookup.id());
        if (progress == null || !progress.belongsTo(principal)) {
            throw Failures.notFound("Operation", lookup.id());
        }
        if (lookup.cancel()) {
            progress.cancel();
        }
        return completedFuture(progress.view());
    }

    private synchronized List<Operation> localList(Principal principal) {
        return operations.values().stream()
                .filter(progress -> progress.belongsTo(principal))
                .map(Progress::view)
                .toList();
    }
}
