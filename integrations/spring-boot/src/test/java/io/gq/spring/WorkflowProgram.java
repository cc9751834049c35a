package io.gq.spring;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.JobOperations;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Runs the program of one row of "workflows" in behaviours.json, and records what its job does. */
final class WorkflowProgram {

    static final String CHILD = "child";

    final List<String> ran = new CopyOnWriteArrayList<>();
    final List<String> events = new CopyOnWriteArrayList<>();
    private final Set<JsonNode> reached = ConcurrentHashMap.newKeySet();
    private final JsonNode operations;

    /** The operations in one library's own API. */
    interface Library {
        String step(String name, Callable<String> function) throws Exception;

        int increment(String checkpoint);

        void sleep(String name, Duration time);

        Optional<String> waitFor(String name, Duration timeout);

        void signal(String name, String value);

        BatchCounts children(String name, List<String> payloads);
    }

    record Sdk(RunningJob job, JobOperations queue) implements Library {
        @Override
        public String step(String name, Callable<String> function) throws Exception {
            return job.step(name, function);
        }

        @Override
        public int increment(String checkpoint) {
            int next = job.checkpoint(checkpoint).map(Integer::parseInt).orElse(0) + 1;
            job.setCheckpoint(checkpoint, Integer.toString(next));
            return next;
        }

        @Override
        public void sleep(String name, Duration time) {
            job.sleep(name, time);
        }

        @Override
        public Optional<String> waitFor(String name, Duration timeout) {
            return job.waitFor(name, timeout);
        }

        @Override
        public void signal(String name, String value) {
            queue.signal(job.id(), null, name, value);
        }

        @Override
        public BatchCounts children(String name, List<String> payloads) {
            return job.children(
                            name,
                            payloads.stream()
                                    .map(payload ->
                                            NewJob.ofText("any", payload).type(CHILD))
                                    .toList())
                    .counts();
        }
    }

    record Spring(String id, Steps steps, JobTemplate jobs) implements Library {
        @Override
        public String step(String name, Callable<String> function) throws Exception {
            return steps.step(name, String.class, function::call);
        }

        @Override
        public int increment(String checkpoint) {
            int next = steps.checkpoint(checkpoint, int.class).orElse(0) + 1;
            steps.setCheckpoint(checkpoint, next);
            return next;
        }

        @Override
        public void sleep(String name, Duration time) {
            steps.sleep(name, time);
        }

        @Override
        public Optional<String> waitFor(String name, Duration timeout) {
            return steps.waitFor(name, String.class, timeout);
        }

        @Override
        public void signal(String name, String value) {
            jobs.signal(id, name, value);
        }

        @Override
        public BatchCounts children(String name, List<String> payloads) {
            return steps.children(
                            name,
                            payloads.stream()
                                    .map(payload -> jobs.newJob(CHILD, payload))
                                    .toList())
                    .counts();
        }
    }

    WorkflowProgram(JsonNode operations) {
        this.operations = operations;
    }

    String run(Library library) throws Exception {
        List<String> outputs = new ArrayList<>();
        for (JsonNode operation : operations) {
            try {
                run(library, operation).ifPresent(outputs::add);
            } catch (Throwable e) {
                if (operation.path("catch").asBoolean()) {
                    return "caught";
                }
                throw e;
            }
        }
        return String.join(",", outputs);
    }

    private Optional<String> run(Library library, JsonNode operation) throws Exception {
        String kind = operation.fieldNames().next();
        String name = operation.get(kind).asText();
        Duration time = Duration.ofMillis(operation.path("ms").asLong());
        switch (kind) {
            case "step" -> {
                boolean large = operation.has("bytes");
                Callable<String> function = () -> {
                    ran.add(name);
                    if (operation.has("flaky") && reached.add(operation)) {
                        throw new IllegalStateException("out of stock");
                    }
                    return large ? "x".repeat(operation.get("bytes").asInt()) : "10115";
                };
                String value;
                try {
                    value = library.step(name, function);
                } catch (IllegalStateException e) {
                    value = library.step(name, function);
                }
                return large ? Optional.empty() : Optional.of(value);
            }
            case "count" -> {
                return Optional.of(Integer.toString(library.increment(name)));
            }
            case "wait" -> {
                return Optional.of(library.waitFor(name, time).orElse("timeout"));
            }
            case "children" -> {
                BatchCounts counts = library.children(
                        name,
                        operation
                                .get("jobs")
                                .valueStream()
                                .map(JsonNode::asText)
                                .toList());
                return Optional.of(counts.completed() + "/" + counts.dead() + "/" + counts.cancelled());
            }
            case "fail" -> {
                if (reached.add(operation)) {
                    throw new IllegalStateException("out of stock");
                }
            }
            case "sleep" ->
                library.sleep(
                        name,
                        reached.add(operation)
                                ? time
                                : Duration.ofMillis(operation.path("later_ms").asLong(time.toMillis())));
            case "send" -> library.signal(name, operation.get("value").asText());
            default -> throw new IllegalArgumentException("Unknown operation: " + operation);
        }
        return Optional.empty();
    }
}
