package io.gq.core.record;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** The headers that tie a job to a batch of jobs. */
public final class BatchHeaders {

    /** The batch that counts the job. */
    public static final String MEMBER = "gq-batch";

    /** The batch whose end delivers the job. Its {@link BrokerHeaders#DELIVER_AT} is {@link BrokerHeaders#NEVER_MS}. */
    public static final String AWAITED = "gq-after-batch";

    /** Replaces {@link #AWAITED} on delivery, and holds the counts. */
    public static final String RESULT = "gq-batch-result";

    /** Leaves room for the suffix in the id of the completion job. */
    public static final int NAME_MAX = 230;

    private BatchHeaders() {}

    /** The id and key of a batch's completion job. Its identity makes sealing safe to repeat. */
    public static String completionId(String batch) {
        return batch + "@completion";
    }

    /** Returns the batch that counts a job, or the empty string. */
    public static String member(List<RecordHeader> headers) {
        return stored(headers, MEMBER);
    }

    /** Returns the batch that a job waits for, or the empty string. */
    public static String awaited(List<RecordHeader> headers) {
        return stored(headers, AWAITED);
    }

    /** A record that was loaded, or written by an earlier version, was not {@linkplain #check checked}. */
    private static String stored(List<RecordHeader> headers, String key) {
        String name = RecordHeaders.lastText(headers, key);
        return name.isEmpty() || isName(name) ? name : "";
    }

    /**
     * Checks the batch headers of a record that is being produced, and returns whether it waits for a batch.
     *
     * @throws IllegalArgumentException naming the header, its value and the expectation
     */
    public static boolean check(Record record, BrokerHeaders options) {
        List<RecordHeader> headers = record.headers();
        boolean awaits = false;
        for (RecordHeader header : headers) {
            if (header.key().equals(MEMBER) || header.key().equals(AWAITED)) {
                String name = checkName(BrokerHeaders.text(header.value()));
                if (options.id().isEmpty() || options.repeat().isPresent()) {
                    throw BrokerHeaders.refused(header.key(), name, "a job with an id that does not recur");
                }
                awaits |= header.key().equals(AWAITED);
            }
        }
        if (awaits && options.deliverAtMs().orElse(0) != BrokerHeaders.NEVER_MS) {
            throw BrokerHeaders.refused(
                    AWAITED, awaited(headers), BrokerHeaders.DELIVER_AT + " = " + BrokerHeaders.NEVER_MS);
        }
        String id = awaits ? completionId(awaited(headers)) : "";
        if (awaits
                && !(options.id().orElseThrow().equals(id)
                        && StandardCharsets.UTF_8.encode(id).equals(record.key()))) {
            throw BrokerHeaders.refused(AWAITED, awaited(headers), "BATCH@completion as the record's id and key");
        }
        if (awaits && awaited(headers).equals(member(headers))) {
            throw new IllegalArgumentException("A completion job cannot belong to the batch that it waits for.");
        }
        return awaits;
    }

    /** @throws IllegalArgumentException if it is not the name of a batch */
    public static String checkName(String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("batch: '" + name.substring(0, Math.min(40, name.length()))
                    + (name.length() > 40 ? "..." : "") + "' (expected: 1 to " + NAME_MAX + " printable characters)");
        }
        return name;
    }

    private static boolean isName(String name) {
        return !name.isEmpty()
                && name.length() <= NAME_MAX
                && name.codePoints()
                        .noneMatch(c -> Character.isISOControl(c)
                                || c == 0xFFFD
                                || Character.getType(c) == Character.SURROGATE);
    }
}
