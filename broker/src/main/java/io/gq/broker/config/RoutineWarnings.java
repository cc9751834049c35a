package io.gq.broker.config;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/** Drops a warning that Ratis logs for ordinary changes of leader, unless it logs at INFO. Its logger has other warnings that matter. */
public final class RoutineWarnings extends TurboFilter {

    private static final String FORMER_LEADER =
            "{}: Failed to recognize {} as leader for {} since peerTerm = {} < currentTerm = {}";

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable cause) {
        return FORMER_LEADER.equals(format) && !logger.isInfoEnabled() ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
