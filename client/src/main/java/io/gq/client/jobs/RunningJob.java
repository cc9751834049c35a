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
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The job that a handler is running. Thread-safe.
 *
 * <p>After a failure, a crash or a wait, a handler starts again from its beginning, and each step that has ended returns what it stored.
 * Steps are matched by kind and name. A name has 1 to 255 printable characters, and except for a checkpoint it may be used once per run. A job
 * has at most 1,000 steps and 1 MB of values, with 64 KB per value. Breaking one of these rules fails the job permanently. The methods for
 * steps need feature level 5, block until the broker has stored the step, and throw {@link AttemptEndedError} if the handler must not continue.
 */
public final class RunningJob {

    private final String queue;
    private final ConsumedRecord stored;
    private final JobSteps steps;
    private final Consumer<String> progress;
    private final BooleanSupplier lost;
    /** Null unless a broker has delivered the job. */
    private final @Nullable QueueRecord record;

    private volatile @Nullable JobFormat resultFormat;
    private volatile String droppedReason = "";

    RunningJob(String queue, QueueRecord record, Consumer<String> progress, StepStore store) {
        this.queue = queue;
        this.stored = record.record();
        this.steps = new JobSteps(store, record.attempts() + 1, record::lost);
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
        this(queue, job, attempt, batchResult, progress, lost, null);
    }

    /** For internal use; call {@link io.gq.client.jobs.testing.TestJob#build} instead. */
    public RunningJob(
            String queue,
            NewJob job,
            int attempt,
            @Nullable BatchResult batchResult,
            Consumer<String> progress,
            BooleanSupplier lost,
            @Nullable StepStore store) {
        ProducerRecord sent = job.record(queue, false);
        List<RecordHeader> headers = new ArrayList<>(sent.headers());
        if (batchResult != null) {
            headers.add(batchResult.header());
        }
        this.queue = queue;
        this.stored =
                new ConsumedRecord(new TopicPartition(queue, 0), new Record(0, 0, sent.key(), sent.value(), headers));
        this.steps = new JobSteps(store, attempt, lost);
        this.progress = progress;
        this.lost = lost;
        this.record = null;
    }

    QueueRecord record() {
        return Objects.requireNonNull(record);
    }

    JobSteps steps() {
        return steps;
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

    /** Returns the number of this attempt, starting at 1. Each new step resets it to 1. */
    public int attempt() {
        return steps.attempt();
    }

    /**
     * Runs a function unless the step is stored, and returns the stored value. The function runs at least once, and the first value that is
     * stored is final. It is marked as {@link StepCodec#TEXT} describes.
     *
     * @throws Exception whatever the function throws; nothing is stored then, and the step may be called again
     */
    public String step(String name, Callable<String> function) throws Exception {
        return step(name, StepCodec.TEXT, function);
    }

    /** Works like {@link #step(String, Callable)}, for a function without a value. */
    @SuppressWarnings("unchecked") // the action can throw no other checked exception
    public <E extends Exception> void step(String name, StepAction<E> action) throws E {
        try {
            var unused = step(name, StepCodec.TEXT, () -> {
                action.run();
                return "";
            });
        } catch (Exception e) {
            throw (E) e;
        }
    }

    /** Works like {@link #step(String, Callable)}. The value is decoded in the first run too, so that all runs see the same one. */
    public <T extends @Nullable Object> T step(String name, StepCodec<T> codec, Callable<? extends T> function)
            throws Exception {
        return steps.step(name, codec, function);
    }

    /** Returns the value that {@link #setCheckpoint} stored last, in this attempt or an earlier one. */
    public Optional<String> checkpoint(String name) {
        return checkpoint(name, StepCodec.TEXT);
    }

    /** Works like {@link #checkpoint(String)}. */
    public <T> Optional<T> checkpoint(String name, StepCodec<T> codec) {
        return steps.checkpoint(name, codec);
    }

    /** Stores or replaces a value, such as the cursor of a long loop. Only its first write resets the attempts. */
    public void setCheckpoint(String name, String value) {
        setCheckpoint(name, StepCodec.TEXT, value);
    }

    /** Works like {@link #setCheckpoint(String, String)}. */
    public <T extends @Nullable Object> void setCheckpoint(String name, StepCodec<T> codec, T value) {
        steps.setCheckpoint(name, codec, value);
    }

    /**
     * Ends this run without using an attempt, and returns in the run that follows the sleep. The job holds no worker meanwhile.
     *
     * @param time at most 366 days, counted from the first call
     */
    public void sleep(String name, Duration time) {
        steps.sleep(name, time);
    }

    /**
     * Waits like {@link #sleep} until the job has received a {@linkplain JobOperations#signal signal}, which may have arrived earlier.
     *
     * @return the signal's value, which is "true" if it was sent without one; nothing if the wait has timed out
     */
    public Optional<String> waitFor(String signal, Duration timeout) {
        return waitFor(signal, StepCodec.TEXT, timeout);
    }

    /** Works like {@link #waitFor(String, Duration)}. */
    public <T> Optional<T> waitFor(String signal, StepCodec<T> codec, Duration timeout) {
        return steps.waitFor(signal, codec, timeout);
    }

    /**
     * Enqueues jobs into this queue once, and waits like {@link #sleep} until all of them have ended, in any state.
     *
     * @param jobs the same in every run, and without a batch. Their ids are replaced by {@code BATCH-INDEX}
     */
    public Children children(String name, List<NewJob> jobs) {
        return children(name, jobs, children -> steps.store().enqueue(children));
    }

    /**
     * Works like {@link #children(String, List)}, for a framework that has its own way to enqueue.
     *
     * @param enqueue must return only when this job's queue has acknowledged all of the jobs that it is given
     */
    public Children children(String name, List<NewJob> jobs, Consumer<List<NewJob>> enqueue) {
        return steps.children(name, jobs, enqueue);
    }

    /** Returns true once a step has ended this run in order to wait, which middleware should not report as an error. */
    public boolean waiting() {
        return steps.waiting();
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
