package io.gq.simulation.workload.workflows;

import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.simulation.workload.client.NewRecord;

/** A job as its producer sends it. */
record PlannedJob(String id, String key, Program program, NewRecord record) {

    static PlannedJob of(String id, String key, String type, Program program) {
        NewRecord record = NewRecord.of(key, program.payload())
                .with(BrokerHeaders.ID, id)
                .with(BrokerHeaders.JOB_TYPE, type)
                .with(BrokerHeaders.PRIORITY, program.seed() % 3);
        return new PlannedJob(id, key, program, record);
    }

    /** Every attempt of a parent plans the same child. Some are delayed. */
    static PlannedJob child(String batch, int index, Program program) {
        String id = childId(batch, index);
        PlannedJob child = of(id, id, "child", program).with(BatchHeaders.MEMBER, batch);
        return program.seed() % 7 == 0 ? child.with(BrokerHeaders.DELIVER_AFTER, 1 + program.seed() % 3_000) : child;
    }

    static String childId(String batch, int index) {
        return batch + "-" + index;
    }

    PlannedJob with(String header, Object value) {
        return new PlannedJob(id, key, program, record.with(header, value));
    }

    String type() {
        return record.headers().getOrDefault(BrokerHeaders.JOB_TYPE, "");
    }
}
