package io.gq.console.api;

import io.gq.core.queue.JobEncoding;
import io.gq.core.record.Repeat;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.ScheduleService.Position;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A delayed record or a schedule. */
record Schedule(
        int partition,
        long offset,
        long dueMs,
        @Nullable String name,
        @Nullable String cron,
        @Nullable String zone,
        @Nullable Long everyMs,
        @Nullable String jobId,
        @Nullable String jobType,
        @Nullable Bytes key,
        @Nullable Bytes value,
        @Nullable Boolean paused,
        @Nullable Boolean skipIfOpen,
        @Nullable Long lastFiredMs,
        @Nullable String lastJobId,
        @Nullable Long lastSkippedMs,
        @Nullable String afterBatch) {

    static Schedule of(ScheduleService.Listed listed) {
        Position at = listed.position();
        ScheduleService.Status status = listed.status();
        boolean named = !listed.name().isEmpty();
        Optional<Repeat> cron = listed.repeat().filter(repeat -> repeat.everyMs() == 0);
        return new Schedule(
                at.partition(),
                at.offset(),
                at.dueMs(),
                Texts.orNull(listed.name()),
                cron.map(Repeat::cron).orElse(null),
                cron.map(Repeat::zone).orElse(null),
                listed.repeat().map(Repeat::everyMs).filter(ms -> ms > 0).orElse(null),
                Texts.orNull(listed.jobId()),
                Texts.orNull(listed.jobType()),
                Bytes.of(listed.key(), Bytes.PREVIEW),
                Bytes.of(listed.value(), Bytes.PREVIEW),
                named ? status.paused() : null,
                named ? status.skipIfOpen() : null,
                Texts.timeOrNull(status.lastFiredMs()),
                status.lastFiredMs() == 0 || listed.jobId().isEmpty()
                        ? null
                        : JobEncoding.firingId(listed.jobId(), status.lastFiredMs()),
                Texts.timeOrNull(status.lastSkippedMs()),
                Texts.orNull(listed.afterBatch()));
    }

    Position position() {
        return new Position(dueMs, partition, offset);
    }
}
