package io.gq.core.definitions;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Collects the steps of a plan, the reasons to reject it, and the checks that only the cluster can make. Not thread-safe. */
final class Draft {

    private static final int PROBLEMS_SHOWN = 20;

    /**
     * The order of the changes. ACLs come first, so that a new topic is never without the denials that protect it. Deletions come last, so
     * that nothing is deleted unless everything else has succeeded.
     */
    enum Phase {
        CREATE_ACLS(1),
        TOPICS(Calls.PARALLEL),
        QUEUES(Calls.PARALLEL),
        EXCHANGES(Calls.PARALLEL),
        BINDINGS(Calls.PARALLEL),

        /** Whether a route closes a cycle depends on the routes before it. */
        ROUTES(1),
        SCHEDULES(Calls.PARALLEL),
        DELETE_READERS(Calls.PARALLEL),
        DELETE_TOPICS(Calls.PARALLEL),
        DELETE_ACLS(1);

        private final int parallel;

        Phase(int parallel) {
            this.parallel = parallel;
        }
    }

    private record Check(String place, Function<ClusterAccess, CompletableFuture<?>> call) {}

    private final Definitions document;
    private final Map<Phase, List<Plan.Step>> steps = new EnumMap<>(Phase.class);
    private final List<Check> checks = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private int unchanged;

    Draft(Definitions document) {
        this.document = document;
    }

    void add(Phase phase, Change change, Function<ClusterAccess, CompletableFuture<?>> calls) {
        add(phase, List.of(change), calls);
    }

    void add(Phase phase, List<Change> changes, Function<ClusterAccess, CompletableFuture<?>> calls) {
        steps.computeIfAbsent(phase, unused -> new ArrayList<>()).add(new Plan.Step(changes, calls));
    }

    void unchanged() {
        unchanged++;
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    void reject(Kind kind, String name, String problem) {
        problems.add(document.place(kind, name) + problem);
    }

    /** Rejects the differences in fields that only a new definition can set. */
    void rejectFixed(Change change, List<String> fixed) {
        change.differences().stream()
                .filter(difference -> fixed.contains(difference.field()))
                .forEach(difference -> reject(
                        change.kind(),
                        change.name(),
                        difference.field() + " cannot change from " + difference.from() + " to " + difference.to()
                                + "."));
    }

    void check(Kind kind, String name, Function<ClusterAccess, CompletableFuture<?>> call) {
        checks.add(new Check(document.place(kind, name), call));
    }

    /** Returns the plan if nothing was rejected and every check passes. */
    CompletableFuture<Plan> finish(ClusterAccess cluster) {
        if (!problems.isEmpty()) {
            int shown = Math.min(problems.size(), PROBLEMS_SHOWN);
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    String.join("\n", problems.subList(0, shown))
                            + (shown < problems.size()
                                    ? "\nThere are " + (problems.size() - shown) + " more problems."
                                    : "")
                            + "\nNothing was changed.");
        }
        List<Plan.Stage> stages = new ArrayList<>();
        steps.forEach((phase, all) -> stages.add(new Plan.Stage(all, phase.parallel)));
        return Calls.forEach(
                        checks,
                        Calls.PARALLEL,
                        check -> CompletableFuture.completedFuture(cluster)
                                .thenCompose(check.call()::apply)
                                .exceptionally(failure -> {
                                    BrokerException error = Calls.prefixed(check.place(), failure);
                                    throw new BrokerException(
                                            error.code(),
                                            error.getMessage() + "\nNothing was changed.",
                                            error.getCause());
                                }))
                .thenApply(checked -> new Plan(stages, unchanged, warnings));
    }
}
