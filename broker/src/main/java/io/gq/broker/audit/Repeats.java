package io.gq.broker.audit;

import io.gq.core.security.AuditEvent;
import io.gq.core.service.Principal;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Counts the repetitions of events within a period, so that no client can fill the log. Not thread-safe. */
final class Repeats {

    static final int DISTINCT_MAX = 1000;

    private static final String MERGED = "Too many different events were merged into this one.";

    private final Map<AuditEvent, Long> counts = new LinkedHashMap<>();

    /** Returns the event to write now, or null if it was only counted. Beyond the limit, events lose their resource and then their caller. */
    @Nullable
    AuditEvent add(AuditEvent event) {
        AuditEvent key = event;
        if (counts.size() >= DISTINCT_MAX && !counts.containsKey(key)) {
            key = merged(event, event.principal());
        }
        if (counts.size() >= 2 * DISTINCT_MAX && !counts.containsKey(key)) {
            key = merged(event, Principal.ANONYMOUS);
        }
        return counts.merge(key, 0L, (count, zero) -> count + 1) == 0 ? key : null;
    }

    private static AuditEvent merged(AuditEvent event, Principal principal) {
        return new AuditEvent(event.kind(), event.outcome(), principal, "", "", MERGED);
    }

    /** Ends the period, and returns a line for each event that was repeated in it. */
    List<AuditLine> drain(Instant now) {
        List<AuditLine> lines = counts.entrySet().stream()
                .filter(entry -> entry.getValue() > 0)
                .map(entry -> new AuditLine(now, entry.getKey(), entry.getValue()))
                .toList();
        counts.clear();
        return lines;
    }
}
