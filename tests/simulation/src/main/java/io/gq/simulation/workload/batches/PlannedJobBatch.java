package io.gq.simulation.workload.batches;

import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.world.Draw;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A batch of jobs whose members and their outcomes are drawn in advance, so that a restored queue can finish it too. */
final class PlannedJobBatch {

    /**
     * @param dies whether its worker rejects it
     * @param child the job that its worker adds to the batch first
     */
    record Job(
            String id,
            int partition,
            NewRecord record,
            boolean dies,
            @Nullable Job child) {}

    final String name;
    final Job completion;

    /** The jobs that are enqueued before the batch is sealed. */
    final List<Job> first = new ArrayList<>();

    final List<Job> all = new ArrayList<>();

    PlannedJobBatch(String name, int partitions, RandomGenerator random) {
        this.name = name;
        for (int left = Draw.between(random, 0, 4); left > 0; left--) {
            first.add(member(partitions, random));
        }
        String id = BatchHeaders.completionId(name);
        NewRecord record = NewRecord.of(id, id)
                .with(BrokerHeaders.ID, id)
                .with(BrokerHeaders.DELIVER_AT, BrokerHeaders.NEVER_MS)
                .with(BatchHeaders.AWAITED, name);
        completion = new Job(id, random.nextInt(partitions), record, false, null);
    }

    private Job member(int partitions, RandomGenerator random) {
        Job child = Draw.oneIn(random, 3) ? member(partitions, random) : null;
        String id = name + "." + all.size();
        NewRecord record = NewRecord.of(id, id).with(BrokerHeaders.ID, id).with(BatchHeaders.MEMBER, name);
        if (Draw.oneIn(random, 4)) {
            record = record.with(BrokerHeaders.DELIVER_AFTER, Draw.between(random, 1, 4_000));
        }
        Job job = new Job(id, random.nextInt(partitions), record, Draw.oneIn(random, 5), child);
        all.add(job);
        return job;
    }
}
