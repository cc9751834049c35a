package io.gq.client.producer;

import io.gq.client.GqException;
import io.gq.client.internal.Errors;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Why batches of one partition fail, and what became of them. Remembers the last trouble, which is what stood in their way. */
final class Failures {

    private final TopicPartition tp;
    private final SenderHost host;
    private GqException last = Errors.noResponse();

    Failures(TopicPartition tp, SenderHost host) {
        this.tp = tp;
        this.host = host;
    }

    void trouble(GqException reason) {
        last = reason;
    }

    /** Its time is over, and it is certainly not appended. */
    GqException late(ProducerBatch batch) {
        GqException known = known();
        ErrorCode code = known.retriable() ? known.code() : ErrorCode.BROKER_UNAVAILABLE;
        return new GqException(code, lateText(batch) + "; the record was not appended", known).atDeadline();
    }

    /** Its time is over, and a send of it may have been appended. */
    GqException lateAndUnknown(ProducerBatch batch) {
        return unknown(batch, lateText(batch)).atDeadline();
    }

    GqException unknown(ProducerBatch batch, @Nullable String why) {
        return new GqException(
                ErrorCode.OUTCOME_UNKNOWN,
                "a batch of " + batch.recordsCount() + " record(s) for " + tp
                        + " was sent but not acknowledged, and may have been appended; " + why);
    }

    /** What the metadata say is wrong with the partition tells more than how the last try to reach its last leader ended. */
    private GqException known() {
        return host.view()
                .partition(tp)
                .flatMap(partition -> Optional.ofNullable(partition.trouble()))
                .orElse(last);
    }

    private String lateText(ProducerBatch batch) {
        return "a record for " + tp + " was not acknowledged within " + batch.timeoutNanos / 1_000_000
                + " ms; last error: " + known().code() + ": " + known().getMessage();
    }
}
