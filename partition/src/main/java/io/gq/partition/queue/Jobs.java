package io.gq.partition.queue;

import io.gq.core.QueueId;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.DelayedRecords;
import io.gq.partition.PartitionStateMachine;
import io.gq.partition.content.Content;
import io.gq.partition.content.KnownIds;
import io.gq.partition.delay.leader.WaitingRecords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds records of a queue by their ids, or by how they stand. May wait for disks. */
final class Jobs {

    /** Of records that were never given out, so many are looked at. */
    private static final int LOOK_MAX = 10_000;
    /** What is kept of the log meanwhile. */
    private static final long BYTES_MAX = 8 << 20;

    private final PartitionStateMachine machine;
    private final QueueId queue;
    private final long nowMs;
    private Batches batches;

    /** @param nowMs the queue's log time */
    Jobs(PartitionStateMachine machine, QueueId queue, long nowMs) {
        this.machine = machine;
        this.queue = queue;
        this.nowMs = nowMs;
        this.batches = new Batches(machine);
    }

    /** Empty if the partition has none with this id, or has forgotten it. */
    Optional<Job> find(String id) {
        OptionalLong offset = machine.contents().holders(Content.ofId(StandardCharsets.UTF_8.encode(id)), 1).stream()
                .mapToLong(KnownIds.Holder::offset)
                .max();
        return offset.isEmpty() || offset.getAsLong() < machine.logStartOffset()
                ? Optional.empty()
                : Optional.of(job(id, offset.getAsLong()));
    }

    private Batches batches() {
        if (batches.bytes() > BYTES_MAX) {
            batches = new Batches(machine);
        }
        return batches;
    }

    private Job job(String id, long offset) {
        Optional<DelayedRecords.Delayed> waiting = new WaitingRecords(machine, machine.delays()).find(offset);
        if (waiting.isPresent()) {
            return scheduled(id, waiting.get());
        }
        ByteBuffer bytes = batches().with(offset);
        if (bytes != null && Batches.batch(bytes).delayed()) {
            return new Job(id, offset, Job.State.CANCELLED, 0, "", 0, List.of(), "");
        }
        return machine.queues()
                .look(queue, state -> job(id, offset, state))
                .orElse(new Job(id, offset, Job.State.PENDING, 0, "", 0, List.of(), ""));
    }

    private static Job scheduled(String id, DelayedRecords.Delayed delayed) {
        return new Job(id, delayed.record().offset(), Job.State.SCHEDULED, 0, "", delayed.dueMs(), List.of(), "");
    }

    private Job job(String id, long offset, QueueState state) {
        Delivery row = state.row(offset);
        if (row != null) {
            return job(id, offset, row);
        }
        Job.State settled = state.knows(offset) ? Job.State.COMPLETED : Job.State.ENDED;
        Job.State how = offset >= state.next() ? Job.State.PENDING : settled;
        return new Job(id, offset, how, how == Job.State.COMPLETED ? 1 : 0, "", 0, List.of(), "");
    }

    private Job job(String id, long offset, Delivery row) {
        Job.State state = state(row);
        boolean oneMore = state == Job.State.IN_FLIGHT || state == Job.State.COMPLETED;
        return new Job(
                id, offset, state, row.attempts() + (oneMore ? 1 : 0), row.worker(), 0, row.failures(), row.progress());
    }

    private Job.State state(Delivery row) {
        return switch (row.state()) {
            case READY -> row.untilMs() > nowMs ? Job.State.SCHEDULED : Job.State.PENDING;
            case LEASED -> Job.State.IN_FLIGHT;
            case DEAD, BURIED -> Job.State.DEAD;
            case COMPLETED -> Job.State.COMPLETED;
            case CANCELLED -> Job.State.CANCELLED;
        };
    }

    /** Some that stand like this, the oldest first: of those that a queue has not forgotten. */
    List<Job> in(Job.@Nullable State state, int max) {
        List<Job> found = new ArrayList<>();
        for (Map.Entry<Long, Delivery> row : rows(state).entrySet()) {
            if (found.size() == max) {
                return found;
            }
            long offset = row.getKey();
            id(offset).ifPresent(id -> found.add(job(id, offset, row.getValue())));
        }
        if (state == null || state == Job.State.PENDING) {
            pending(found, max);
        }
        if (state == null || state == Job.State.SCHEDULED) {
            scheduled(found, max);
        }
        return found;
    }

    private Optional<String> id(long offset) {
        return batches().asked(offset).headers().id();
    }

    private NavigableMap<Long, Delivery> rows(Job.@Nullable State state) {
        NavigableMap<Long, Delivery> rows = new TreeMap<>();
        machine.queues().look(queue, all -> {
            rows.putAll(all.ended());
            rows.putAll(all.open());
            return null;
        });
        rows.values().removeIf(row -> state != null && state(row) != state);
        return rows;
    }

    private void pending(List<Job> found, int max) {
        Chosen chosen = new Chosen(machine, queue, OptionalLong::empty);
        long next = machine.queues().look(queue, QueueState::next).orElse(0L);
        long end = Math.min(machine.highWatermark(), next + LOOK_MAX);
        for (long offset = next; offset < end && found.size() < max; offset++) {
            if (!chosen.passed(offset)) {
                long at = offset;
                id(offset).ifPresent(id -> found.add(new Job(id, at, Job.State.PENDING, 0, "", 0, List.of(), "")));
            }
        }
    }

    private void scheduled(List<Job> found, int max) {
        for (DelayedRecords.Delayed delayed :
                new WaitingRecords(machine, machine.delays()).fromOffset(0, max - found.size())) {
            if (!machine.contents().repeats(delayed.record().offset())) {
                BrokerHeaders.of(delayed.record().headers()).id().ifPresent(id -> found.add(scheduled(id, delayed)));
            }
        }
    }
}
