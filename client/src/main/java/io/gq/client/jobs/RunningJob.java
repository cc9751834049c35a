package io.gq.client.jobs;

import io.gq.client.queue.QueueRecord;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobEncoding;
import io.gq.core.queue.JobExtras;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The job that a handler is running. */
public final class RunningJob {

    private final QueueRecord record;
    private final Progress progress;

    RunningJob(QueueRecord record, Progress progress) {
        this.record = record;
        this.progress = progress;
    }

    QueueRecord record() {
        return record;
    }

    public String id() {
        return record.record().header(BrokerHeaders.ID).orElse("");
    }

    /** Returns the key, which equals the id for a job that was enqueued without one. */
    public String key() {
        return record.record().keyText();
    }

    /** Returns the type, or the empty string. */
    public String type() {
        return record.record().header(BrokerHeaders.JOB_TYPE).orElse("");
    }

    public ByteBuffer payload() {
        ByteBuffer payload = record.record().value();
        return payload == null ? ByteBuffer.allocate(0) : payload;
    }

    public String payloadText() {
        return StandardCharsets.UTF_8.decode(payload()).toString();
    }

    /** Returns the application's own headers. */
    public Map<String, String> headers() {
        return JobExtras.headersOf(record.record().headers());
    }

    /** Returns the batch that counts this job, or the empty string. */
    public String batch() {
        return BatchHeaders.member(record.record().headers());
    }

    /** For a completion job, returns how the jobs of its batch ended. */
    public Optional<BatchCounts> batchResult() {
        return BatchResult.in(record.record().headers())
                .map(result ->
                        new BatchCounts(result.batch(), 0, result.completed(), result.dead(), result.cancelled()));
    }

    /** Returns the number of this attempt, starting at 1. */
    public int attempt() {
        return record.attempts() + 1;
    }

    /** Shows up to 500 characters in the job's status. At most one update per second is sent. */
    public void progress(String text) {
        progress.tell(text);
    }

    /** Returns true once a broker has reported that the job was cancelled or that its lease expired. */
    public boolean lost() {
        return record.lost();
    }

    /** Returns the job's own timeout, or zero. */
    Duration timeout() {
        return JobEncoding.timeoutOf(record.record().headers());
    }

    @Override
    public String toString() {
        return "job " + id() + " attempt " + attempt();
    }
}
