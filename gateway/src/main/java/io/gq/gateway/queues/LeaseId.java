package io.gq.gateway.queues;

import io.gq.core.service.QueueService;
import io.gq.gateway.cluster.Failures;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a leased record, so that any broker can settle it without keeping state.
 *
 * @param queue a hash of the queue's id, because a recreated topic repeats offsets and tokens
 */
public record LeaseId(int queue, int partition, long offset, long token) {

    private static final Pattern FORMAT =
            Pattern.compile("(\\p{XDigit}{1,8})-(\\d{1,9})-(\\d{1,18})-(\\p{XDigit}{1,16})");

    public static int hash(QueueService.Queue queue) {
        return queue.id().value().hashCode();
    }

    public static LeaseId parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw Failures.invalid("lease", text, "the lease field of a leased item");
        }
        return new LeaseId(
                Integer.parseUnsignedInt(parts.group(1), 16),
                Integer.parseInt(parts.group(2)),
                Long.parseLong(parts.group(3)),
                Long.parseUnsignedLong(parts.group(4), 16));
    }

    @Override
    public String toString() {
        return Integer.toHexString(queue) + "-" + partition + "-" + offset + "-" + Long.toHexString(token);
    }
}
