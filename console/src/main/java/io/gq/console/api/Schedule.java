package io.gq.console.api;

import io.gq.console.http.Request;
import io.gq.core.TopicId;
import io.gq.core.queue.JobEncoding;
import io.gq.core.record.Repeat;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.ScheduleService.Position;
import io.gq.gateway.cluster.Texts;
import io.gq.gateway.records.Bytes;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A delayed record or a schedule.
 *
 * @param currentId the id of its topic and its offset; null from a broker before 0.5.0
 */
record Schedule(
        int partition,
        long offset,
        @Nullable String currentId,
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

    static Schedule of(TopicId topic, ScheduleService.Listed listed) {
        Position at = listed.position();
        ScheduleService.Status status = listed.status();
        boolean named = !listed.name().isEmpty();
        Optional<Repeat> cron = listed.repeat().filter(repeat -> repeat.everyMs() == 0);
        return new Schedule(
                at.partition(),
                at.offset(),
                topic + ":" + at.offset(),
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

    /**
     * Returns the principal for a change that reaches only the item whose {@link #currentId} the request expects.
     *
     * @param name empty if the path names the item by its offset
     */
    static Principal expecting(Request request, String name) {
        String id = request.query(Request.EXPECTED_ID);
        if (id == null) {
            return request.principal();
        }
        String[] parts = id.split(":", 2);
        String topic = request.path("topic");
        return request.principal()
                .expecting(List.of(
                        Identity.Kind.TOPIC.of(topic, parts[0]),
                        Identity.Kind.SCHEDULE.of(Identity.scheduleName(topic, name), parts[parts.length - 1])));
    }

    Position position() {
        return new Position(dueMs, partition, offset);
    }
}
