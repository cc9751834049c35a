package io.gq.partition.machine;

import io.gq.core.QueueId;
import io.gq.core.queue.Job;
import io.gq.core.queue.LetterId;
import io.gq.partition.state.content.JobStates;
import io.gq.partition.state.queue.Delivery;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Combines what a partition's queues and delays know about a job. */
record PartitionJobs(PartitionTables tables) implements JobStates {

    /** Of the states in several queues, the first in this order counts. */
    private static final List<Job.State> PRECEDENCE = List.of(
            Job.State.IN_FLIGHT,
            Job.State.PENDING,
            Job.State.SCHEDULED,
            Job.State.DEAD,
            Job.State.COMPLETED,
            Job.State.CANCELLED);

    @Override
    public Job.@Nullable State stateOf(long offset, long endedSinceMs) {
        if (tables.delays().waiting(offset)) {
            return Job.State.SCHEDULED;
        }
        Set<Job.State> states = EnumSet.noneOf(Job.State.class);
        tables.queues().forEach((id, queue) -> {
            Delivery row = queue.delivery(offset, Delivery.State.ALL);
            if (row == null) {
                if (queue.inBacklog(offset) && tables.ids().nextDelivered(id, offset) == offset) {
                    states.add(Job.State.PENDING);
                }
            } else if (Delivery.State.OPEN.contains(row.state())
                    || row.letter() != null
                    || row.timeMs() >= endedSinceMs) {
                states.add(row.state().ofJob());
            }
        });
        return PRECEDENCE.stream().filter(states::contains).findFirst().orElse(null);
    }

    @Override
    public void superseded(long offset) {
        tables.queues().superseded(offset);
    }

    @Override
    public boolean redrive(QueueId queue, LetterId letter, long offset) {
        return tables.queues().redrive(queue, letter, offset);
    }
}
