package io.gq.cli.jobs;

import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.RunningJob;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The environment variables that describe a job to its command. */
final class JobEnvironment {

    private static final int KEY_MAX = 3_900;
    private static final List<String> TRACE_HEADERS = List.of("traceparent", "tracestate", "baggage");
    /** The limit of W3C baggage. A much longer value would keep the command from starting. */
    private static final int TRACE_VALUE_MAX = 8_192;

    private JobEnvironment() {}

    static Map<String, String> of(RunningJob job, String queue) {
        Map<String, String> variables = new HashMap<>(traceContext(job.headers()));
        variables.put("GQ_JOB_ID", job.id());
        // Keys may be binary or very long, which the environment cannot hold.
        variables.put("GQ_JOB_KEY", JobText.shortened(job.key(), KEY_MAX).replace("\0", ""));
        variables.put("GQ_JOB_TYPE", job.type());
        variables.put("GQ_JOB_FORMAT", job.format().label());
        variables.put("GQ_JOB_QUEUE", queue);
        variables.put("GQ_JOB_ATTEMPT", Integer.toString(job.attempt()));
        variables.put("GQ_JOB_BATCH", job.batch());
        Optional<BatchCounts> ended = job.batchResult();
        variables.put("GQ_BATCH_NAME", ended.map(BatchCounts::batch).orElse(""));
        variables.put("GQ_BATCH_COMPLETED", text(ended.map(BatchCounts::completed)));
        variables.put("GQ_BATCH_DEAD", text(ended.map(BatchCounts::dead)));
        variables.put("GQ_BATCH_CANCELLED", text(ended.map(BatchCounts::cancelled)));
        return variables;
    }

    private static String text(Optional<Long> count) {
        return count.map(String::valueOf).orElse("");
    }

    /** Uses OpenTelemetry's names. A job's context replaces all of the worker's own, so that the two are never mixed. */
    static Map<String, String> traceContext(Map<String, String> headers) {
        Map<String, String> variables = new HashMap<>();
        if (TRACE_HEADERS.stream().anyMatch(headers::containsKey)) {
            for (String name : TRACE_HEADERS) {
                String value = headers.getOrDefault(name, "");
                boolean fits = value.length() <= TRACE_VALUE_MAX && value.indexOf('\0') < 0;
                variables.put(name.toUpperCase(Locale.ROOT), fits ? value : "");
            }
        }
        return variables;
    }
}
