package io.gq.partition.leader.delay;

import io.gq.core.queue.Job;
import io.gq.core.queue.JobEncoding;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.RecordHeaders;
import io.gq.core.service.ScheduleService.Status;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.content.Content;
import io.gq.partition.state.content.KnownIds;
import io.gq.partition.state.content.RecordIds;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether a firing is skipped because the schedule's last job is open. Only the partition of that job knows, so the firing names it. */
record Overlap(PartitionStateMachine machine) {

    private static final String LAST_JOB = "gq-unless-open";

    /** Returns the firing with the id of the job that must have ended, if there is one. */
    static Record guarded(Record firing, String jobId, Status status) {
        if (!status.skipIfOpen() || status.lastFiredMs() == 0) {
            return firing;
        }
        String last = JobEncoding.firingId(jobId, status.lastFiredMs());
        return withGuard(firing, List.of(new RecordHeader(LAST_JOB, StandardCharsets.UTF_8.encode(last))));
    }

    /** Returns the firing as it is appended. */
    static Record unguarded(Record firing) {
        return RecordHeaders.lastIndex(firing.headers(), LAST_JOB) < 0 ? firing : withGuard(firing, List.of());
    }

    private static Record withGuard(Record firing, List<RecordHeader> guard) {
        return new Record(
                firing.offset(),
                firing.timestampMs(),
                firing.key(),
                firing.value(),
                RecordHeaders.edit(firing.headers(), header -> header.key().equals(LAST_JOB), guard));
    }

    boolean skips(Record firing) {
        Job.State last = stateOf(firing, LAST_JOB);
        return last == Job.State.SCHEDULED || last == Job.State.PENDING || last == Job.State.IN_FLIGHT;
    }

    /** For a firing that this partition has already received. */
    boolean wasSkipped(Record firing) {
        return RecordHeaders.lastIndex(firing.headers(), LAST_JOB) >= 0 && stateOf(firing, BrokerHeaders.ID) == null;
    }

    private Job.@Nullable State stateOf(Record firing, String idHeader) {
        String id = RecordHeaders.lastText(firing.headers(), idHeader);
        if (id.isEmpty()) {
            return null;
        }
        Content ofId = Content.ofId(StandardCharsets.UTF_8.encode(id));
        var identity = new RecordIds.Id(0, ofId.withKey(firing.key()), ofId, RecordIds.Mode.NEW);
        return machine.readTables(() -> {
            KnownIds.Holder holder = machine.contents().holder(identity);
            return holder == null ? null : machine.jobState(holder.offset(), Long.MIN_VALUE);
        });
    }
}
