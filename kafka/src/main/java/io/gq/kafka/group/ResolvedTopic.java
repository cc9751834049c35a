package io.gq.kafka.group;

import io.gq.core.BrokerException;
import io.gq.core.record.RecordBatch;
import io.gq.core.service.GroupService;
import io.gq.core.service.TopicDescription;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.api.TopicLookup;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A topic that an offsets request names. An unknown topic fails only its own partitions.
 *
 * @param description null if there is an error
 */
public record ResolvedTopic(@Nullable TopicDescription description, Errors error) {

    public static ResolvedTopic byName(TopicLookup topics, RequestContext context, String name) {
        return resolve(() -> topics.byName(context.principal(), name));
    }

    public static ResolvedTopic byId(TopicLookup topics, RequestContext context, Uuid id) {
        return resolve(() -> topics.byId(context.principal(), id));
    }

    private static ResolvedTopic resolve(Supplier<TopicDescription> lookup) {
        try {
            return new ResolvedTopic(lookup.get(), Errors.NONE);
        } catch (BrokerException e) {
            if (e.code().retriable()) {
                throw e;
            }
            return new ResolvedTopic(null, KafkaErrors.of(e));
        }
    }

    /** Throws the error if there is one. */
    public TopicDescription get() {
        if (description == null) {
            throw error.exception();
        }
        return description;
    }

    /** Returns the zero id if there is an error. */
    public Uuid uuid() {
        return description == null ? Uuid.ZERO_UUID : TopicLookup.uuid(description.id());
    }

    public Errors errorOfCommit(int partition, @Nullable String metadata) {
        Errors found = errorOf(partition);
        return found == Errors.NONE && GroupFields.orEmpty(metadata).length() > GroupService.METADATA_MAX
                ? Errors.OFFSET_METADATA_TOO_LARGE
                : found;
    }

    public GroupService.Offset offset(int partition, long offset, int leaderEpoch, @Nullable String metadata) {
        return new GroupService.Offset(
                get().id(),
                get().name(),
                partition,
                offset,
                GroupFields.orEmpty(metadata),
                storedEpoch(partition, leaderEpoch));
    }

    /**
     * In a loaded topic, an earlier epoch may be the source's. It could end before the offset in this log, so that a consumer would rewind
     * as if the log had been truncated. Epoch 0 is no term, and ends at the high watermark.
     */
    private int storedEpoch(int partition, int leaderEpoch) {
        long term = get().partitions().get(partition).leaderTerm();
        boolean maybeForeign = !get().source().isEmpty() && leaderEpoch != 0 && leaderEpoch != term;
        return maybeForeign ? RecordBatch.NO_LEADER_EPOCH : reachedEpoch(partition, leaderEpoch);
    }

    /**
     * Returns the leader epoch, or -1 if the partition is not known to have reached it. Such an epoch comes from a lost history,
     * and a consumer that received it would ignore all metadata until the partition's term caught up.
     */
    int reachedEpoch(int partition, int leaderEpoch) {
        return leaderEpoch >= 0
                        && errorOf(partition) == Errors.NONE
                        && leaderEpoch
                                <= Math.max(0, get().partitions().get(partition).leaderTerm())
                ? leaderEpoch
                : RecordBatch.NO_LEADER_EPOCH;
    }

    public Errors errorOf(int partition) {
        return description != null
                        && (partition < 0
                                || partition >= description.partitions().size())
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : error;
    }
}
