package io.gq.partition.leader.delay;

import io.gq.core.service.ScheduleService;
import io.gq.partition.leader.LeaderContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The part of a {@link DelayedDispatcher} that logs nothing. */
public interface DelayReader {

    /** See {@link LeaderContext#confirm}. */
    CompletableFuture<Void> confirm();

    WaitingRecords records();

    /** Throws what {@link DelayedDispatcher#put} would reject the schedule with. */
    void checkPut(String name, int partition, ByteBuffer batch, boolean skipIfOpen);

    /** As {@link ScheduleService#named}. */
    CompletableFuture<List<ScheduleService.Listed>> named(String fromName, int max);

    /** As {@link ScheduleService#stored}. */
    CompletableFuture<List<ScheduleService.Stored>> stored(String fromName);
}
