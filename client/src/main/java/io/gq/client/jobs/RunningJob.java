package io.gq.client.jobs;

import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.internal.Causes;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.queue.QueueRecord;
import io.gq.core.TopicPartition;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobEncoding;
import io.gq.core.queue.JobExtras;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.RecordHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The job that a handler is running. */
public final class RunningJob {

    private final String queue;
    private final ConsumedRecord stored;
    private final int attempt;
    private final Consumer<String> progress;
    private final BooleanSupplier lost;
    /** Null unless a broker has delivered the job. */
    private final @Nullable QueueRecord record;

    private volatile @Nullable JobFormat resultFormat;
    private volatile String droppedReason = "";

    RunningJob(String queue, QueueRecord record, Consumer<String> progress) {
        this.queue = queue;
        this.stored = record.record();
        this.attempt = record.attempts() + 1;
        this.progress = progress;
        this.lost = record::lost;
        this.record = record;
    }

    /** For internal use; call {@link io.gq.client.jobs.testing.TestJob#build} instead. */
    public RunningJob(
            String queue,
            NewJob job,
            int attempt,
            @Nullable BatchResult batchResult,
            Consumer<String> progress,
            BooleanSupplier lost) {
        ProducerRecord sent = job.record(queue, false);
        List<RecordHeader> headers = new ArrayList<>(sent.headers());
        if (batchResult != null) {
            headers.add(batchResult.header());
        }
        this.queue = queue;
        this.stored =
                new ConsumedRecord(new TopicPartition(queue, 0), new Record(0, 0, sent.key(), sent.value(), headers));
        this.attempt = attempt;
        this.progress = progress;
        this.lost = lost;
        this.record = null;
    }

    QueueRecord record() {
        return Objects.requireNonNull(record);
    }

    public String queue() {
        return queue;
    }

    public String id() {
        return RecordHeaders.lastText(stored.headers(), BrokerHeaders.ID);
    }

    /** Returns the key, which equals the id for a job that was enqueued without one. */
    public String key() {
        return stored.keyText();
    }

    /** Returns the type, or the empty string. */
    public String type() {
        return RecordHeaders.lastText(stored.headers(), BrokerHeaders.JOB_TYPE);
    }

    public ByteBuffer payload() {
        ByteBuffer payload = stored.value();
        return payload == null ? ByteBuffer.allocate(0) : payload;
    }

    public String payloadText() {
        return StandardCharsets.UTF_8.decode(payload()).toString();
    }

    /** Returns what the sender has marked the payload as. */
    public JobFormat format() {
        return JobFormat.of(stored.headers());
    }

    /** Returns the application's own headers. */
    public Map<String, String> headers() {
        return JobExtras.headersOf(stored.headers());
    }

    /** Returns the batch that counts this job, or the empty string. */
    public String batch() {
        return BatchHeaders.member(stored.headers());
    }

    /** For a completion job, returns how the jobs of its batch ended. */
    public Optional<BatchCounts> batchResult() {
        return BatchResult.in(stored.headers())
                .map(result ->
                        new BatchCounts(result.batch(), 0, result.completed(), result.dead(), result.cancelled()));
    }

    /** Returns the number of this attempt, starting at 1. */
    public int attempt() {
        return attempt;
    }

    /** Shows up to 500 characters in the job's status. At most one update per second is sent. */
    public void progress(String text) {
        progress.accept(text);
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
        return lost.getAsBoolean();
    }

    /** Returns the job's own timeout, or zero. */
    Duration timeout() {
        return JobEncoding.timeoutOf(stored.headers());
    }

    @Override
    public String toString() {
        return "job " + id() + " attempt " + attempt();
    }
}
