package io.gq.partition.leader.route;

import java.util.concurrent.atomic.LongAdder;

/** What the partitions that one broker leads have done for a route. Thread-safe. */
public record RouteCounters(LongAdder copied, LongAdder deadLetters, LongAdder unparsable) {
    public RouteCounters() {
        this(new LongAdder(), new LongAdder(), new LongAdder());
    }
}
