package io.gq.spring;

import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Reports enqueues and attempts to Micrometer, which turns them into timers and, with a tracer, into spans. */
final class JobObservations {

    /** How a handler ended. */
    enum Outcome {
        COMPLETED,
        FAILED,
        /** It failed permanently. */
        REJECTED,
        SNOOZED,
        /** It waits for a sleep, a signal or its children. */
        WAITING,
        /** It timed out, was cancelled, or outlasted the drain timeout. */
        INTERRUPTED
    }

    private final ObservationRegistry registry;

    JobObservations(ObservationRegistry registry) {
        this.registry = registry;
    }

    /** Sends jobs with the trace context in their headers. A header that a job already has is kept. */
    <T> T enqueue(String queue, Collection<NewJob> jobs, Function<List<NewJob>, T> send) {
        Map<String, String> headers = new LinkedHashMap<>();
        SenderContext<Map<String, String>> context = new SenderContext<>(Map::put, Kind.PRODUCER);
        context.setCarrier(headers);
        return Observation.createNotStarted("gq.job.enqueue", () -> context, registry)
                .contextualName(queue + " enqueue")
                .lowCardinalityKeyValue("queue", queue)
                .observe(() ->
                        send.apply(jobs.stream().map(job -> with(job, headers)).toList()));
    }

    private static NewJob with(NewJob job, Map<String, String> headers) {
        NewJob traced = job;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            if (!job.headers().containsKey(header.getKey())) {
                traced = traced.header(header.getKey(), header.getValue());
            }
        }
        return traced;
    }

    /** Starts the observation of an attempt, which {@link #end} stops. */
    Observation start(RunningJob job) {
        String queue = job.queue();
        ReceiverContext<RunningJob> context =
                new ReceiverContext<>((carrier, name) -> carrier.headers().get(name), Kind.CONSUMER);
        context.setCarrier(job);
        return Observation.createNotStarted("gq.job.run", () -> context, registry)
                .contextualName(queue + " run")
                .lowCardinalityKeyValue("queue", queue)
                .lowCardinalityKeyValue("type", job.type())
                .highCardinalityKeyValue("job.id", job.id())
                .highCardinalityKeyValue("job.attempt", Integer.toString(job.attempt()))
                .start();
    }

    void end(Observation attempt, Outcome outcome) {
        attempt.lowCardinalityKeyValue("outcome", outcome.name().toLowerCase(Locale.ROOT))
                .stop();
    }
}
