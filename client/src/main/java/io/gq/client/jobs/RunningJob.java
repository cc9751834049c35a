package io.gq.client.jobs;

import io.gq.client.internal.Causes;
import io.gq.client.queue.QueueRecord;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobEncoding;
import io.gq.core.queue.JobExtras;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The job that a handler is running. */
public final class RunningJob {

    private final QueueRecord record;
    private final Progress progress;
    private volatile @Nullable JobFormat resultFormat;
    private volatile String droppedReason = "";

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

    /** Returns what the sender has marked the payload as. */
    public JobFormat format() {
        return JobFormat.of(record.record().headers());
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

    /**
     * Sets how other libraries decode the string that the handler returns: as that string for TEXT, and as JSON if it parses for JSON and
     * UNMARKED. By default it is text, unless it starts like a JSON object or array.
     *
     * @throws IllegalArgumentException for BYTES
     */
    public void resultFormat(JobFormat format) {
        if (format == JobFormat.BYTES) {
            throw new IllegalArgumentException("result format: BYTES (expected: TEXT, JSON or UNMARKED)");
        }
        resultFormat = format;
    }

    /**
     * Stores a reason in place of whatever the handler returns. The job still completes.
     *
     * @param reason continues the sentence "The result was not stored: ", in up to 500 characters
     */
    public void dropResult(String reason) {
        if (reason.isBlank()) {
            throw new IllegalArgumentException("reason: '" + reason + "' (expected: why the result is dropped)");
        }
        droppedReason = Causes.abbreviate(reason, Settlement.TEXT_MAX);
    }

    /** Returns what to store if the handler has returned this text. */
    JobResult result(@Nullable String text) {
        String reason = droppedReason.isEmpty() && text != null ? whyUnstorable(text) : droppedReason;
        if (text == null || text.isEmpty()) {
            return JobResult.of("", false, reason);
        }
        JobFormat chosen = resultFormat;
        return JobResult.of(text, (chosen == null ? JobFormat.ofText(text) : chosen) == JobFormat.TEXT, reason);
    }

    private static String whyUnstorable(String result) {
        int max = Settlement.RESULT_BYTES_MAX;
        // A char takes one to three bytes, so most results need not be encoded here.
        if (result.length() > max
                || (result.length() > max / 3 && result.getBytes(StandardCharsets.UTF_8).length > max)) {
            return JobResult.TOO_LARGE;
        }
        return Causes.isWellFormed(result) ? "" : "it has an unpaired surrogate, which UTF-8 cannot represent";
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
