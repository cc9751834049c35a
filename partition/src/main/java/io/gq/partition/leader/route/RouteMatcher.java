package io.gq.partition.leader.route;

import io.gq.core.record.Record;
import java.util.List;

/** Evaluates the rules of one route version. The result must depend only on the record. Thread-safe. */
public interface RouteMatcher {
    /**
     * @param targets distinct, including the default target if no rule matched
     * @param unparsable whether a condition needed JSON but the value is not valid JSON
     */
    record Match(List<String> targets, boolean unparsable) {}

    Match match(Record record);
}
