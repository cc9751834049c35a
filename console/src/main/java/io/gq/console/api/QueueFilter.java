package io.gq.console.api;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.core.Feature;
import io.gq.core.queue.Job;
import io.gq.core.service.QueueService;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Texts;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects jobs or dead letters. An item must match every field that is not null. */
record QueueFilter(
        @Nullable List<String> ids,
        @Nullable String cause,
        @Nullable String jobId,
        @Nullable String key,
        @Nullable String state,
        @Nullable String type,
        @Nullable String q,
        @Nullable String batch) {

    static final QueueFilter ALL = new QueueFilter(null, null, null, null, null, null, null, null);

    QueueFilter {
        // The service would read an empty selection as "all".
        if (ids != null) {
            Inputs.range("number of ids", ids.size(), 1, QueueService.PAGE_MAX);
        }
        Inputs.check(
                !"".equals(cause) && !"".equals(q), "The filter's cause or q is empty. Omit it to match all items.");
        Inputs.check(!"".equals(batch), "The filter's batch is empty. Omit it to match all items.");
        if (state != null) {
            Inputs.oneOf(
                    "state",
                    state,
                    Stream.of(Job.State.values()).map(Texts::label).toList());
        }
    }

    static QueueFilter of(Request request) {
        return new QueueFilter(
                null,
                request.query("cause"),
                request.query("job_id"),
                request.query("key"),
                request.query("state"),
                request.query("type"),
                request.query("q"),
                request.query("batch"));
    }

    static QueueFilter letters(List<String> ids) {
        return new QueueFilter(ids, null, null, null, null, null, null, null);
    }

    static QueueFilter job(String id, @Nullable String key) {
        return new QueueFilter(null, null, id, key, null, null, null, null);
    }

    QueueFilter withoutKey() {
        return new QueueFilter(ids, cause, jobId, null, state, type, q, batch);
    }

    /** A leader of an earlier version would ignore the batch, and match every job. */
    void checkSupported(Cluster cluster) {
        if (batch != null) {
            cluster.require(Feature.JOB_BATCHES, "Selecting jobs by batch");
        }
    }

    boolean matches(Job job) {
        return (key == null || key.equals(job.key()))
                && (batch == null || batch.equals(job.batch()))
                && (type == null || type.equals(job.type()))
                && (state == null || state.equals(Texts.label(job.state())))
                && (q == null
                        || Page.contains(job.id(), q)
                        || Page.contains(job.key(), q)
                        || Page.contains(job.type(), q));
    }
}
