package io.gq.broker.queues;

import io.gq.broker.metadata.ImageHolder;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Tags;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.LetterScan;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.queue.StepLimits;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import io.gq.core.record.BatchHeaders;
import io.gq.core.service.QueueService;
import java.time.Duration;
import java.util.List;

/** Validates queue requests; each check throws a {@link BrokerException}. */
final class QueueChecks {

    static final int RECORDS_MAX = 10_000;
    private static final int CREDIT_MS_MAX = 60_000;
    private static final int NAME_MAX = 255;
    private static final int RANGE_MAX = 100_000;

    /** Each retried record takes a step of its own in the Raft entry. */
    private static final int RETRY_RANGE_MAX = 500;

    private QueueChecks() {}

    static void feature(ImageHolder images, Feature feature, String operation) {
        if (!images.has(feature) && images.current().featureLevel() < feature.level()) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    operation + ": feature level " + images.level() + " (expected: " + feature.level()
                            + "; run gq-admin finalize-upgrade once every broker is upgraded)");
        }
    }

    static void lease(LeaseRequest request) {
        range("records_max", request.recordsMax(), 1, RECORDS_MAX);
        range("length of worker", request.worker().length(), 1, NAME_MAX);
        range("number of types", request.types().size(), 0, QueueService.PAGE_MAX);
        try {
            String unused = Tags.text(request.tags());
        } catch (IllegalArgumentException e) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    static void stream(LeaseRequest request, Duration creditMax) {
        lease(request);
        range("wait_ms", creditMax.toMillis(), 1, CREDIT_MS_MAX);
        if (request.call() == 0) {
            throw invalid("call", "0", "a number that identifies the stream");
        }
    }

    static void settlement(Settlement settlement) {
        int max = switch (settlement.kind()) {
            case RETRY -> RETRY_RANGE_MAX;
            case CANCEL, RUN_NOW -> 1;
            case ACKNOWLEDGE, RELEASE, EXTEND, REJECT, UNRECEIVED, UNRECEIVED_AFTER, START -> RANGE_MAX;
        };
        boolean ofCall = settlement.kind() == Settlement.Kind.UNRECEIVED
                || settlement.kind() == Settlement.Kind.UNRECEIVED_AFTER;
        if (ofCall && settlement.token() == 0) {
            throw invalid("token", "0", "the number of a lease call");
        }
        if (settlement.from() < 0
                || settlement.to() <= settlement.from()
                || settlement.to() - settlement.from() > max) {
            throw invalid(
                    "offsets",
                    "[" + settlement.from() + "," + settlement.to() + ")",
                    "1 to " + max + " non-negative offsets");
        }
        range("delay_ms", settlement.delay().toMillis(), 0, QueuePolicy.DELAY_MAX.toMillis());
        if (settlement.kind() == Settlement.Kind.ACKNOWLEDGE
                && settlement.text().length() > Settlement.RESULT_MAX
                && settlement.to() - settlement.from() > 1) {
            throw invalid(
                    "result",
                    settlement.text().length() + " characters",
                    "at most " + Settlement.RESULT_MAX + " for more than one record");
        }
    }

    static void steps(List<StepRequest> requests) {
        range("number of steps", requests.size(), 0, QueueService.PAGE_MAX);
    }

    static void step(StepRequest step) {
        range("offset", step.offset(), 0, Long.MAX_VALUE - 1);
        range("time_ms", step.time().toMillis(), 0, StepLimits.WAIT_MAX.toMillis());
        stepName(step.name());
        boolean hasValue = step.kind() == JobStep.Kind.STEP || step.kind() == JobStep.Kind.CHECKPOINT;
        if (!hasValue && !step.value().equals(StepValue.NONE)) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, "Only a step or a checkpoint is saved with a value.");
        }
        if (step.enqueued() && step.kind() != JobStep.Kind.CHILDREN) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, "Only children are saved as enqueued.");
        }
        StepLimits.checkValue(step.kind(), step.name(), step.value());
    }

    static void signal(JobSignal signal) {
        stepName(signal.name());
        StepLimits.checkValue(JobStep.Kind.SIGNAL, signal.name(), signal.value());
    }

    private static void stepName(String name) {
        try {
            StepLimits.checkName(name);
        } catch (IllegalArgumentException e) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    static void jobs(QueueService.JobQuery query) {
        range("number of ids", query.ids().size(), 0, QueueService.PAGE_MAX);
        query.fromOffsets().values().forEach(offset -> range("from_offsets", offset, 0, Long.MAX_VALUE));
        if (query.ids().isEmpty()) {
            pageSize(query.max());
        }
    }

    static void knownJobs(List<QueueService.KnownJob> jobs) {
        range("number of jobs", jobs.size(), 0, QueueService.PAGE_MAX);
    }

    static void batch(String name) {
        try {
            BatchHeaders.checkName(name);
        } catch (IllegalArgumentException e) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    static void scan(LetterScan scan) {
        pageSize(scan.max());
        range("number of ids", scan.ids().size(), 0, QueueService.PAGE_MAX);
        range("number of job_ids", scan.jobIds().size(), 0, QueueService.PAGE_MAX);
    }

    static void pageSize(int max) {
        range("max", max, 1, QueueService.PAGE_MAX);
    }

    private static void range(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw invalid(name, Long.toString(value), min + " to " + max);
        }
    }

    static BrokerException invalid(String name, String value, String expected) {
        return new BrokerException(ErrorCode.INVALID_REQUEST, name + ": " + value + " (expected: " + expected + ")");
    }

    static BrokerException unknown(String queue) {
        String shown = queue.length() > NAME_MAX ? queue.substring(0, NAME_MAX) + "..." : queue;
        return new BrokerException(ErrorCode.UNKNOWN_QUEUE, "queue '" + shown + "' does not exist");
    }
}
