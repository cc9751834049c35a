package io.gq.simulation.workload.workflows;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeasedRecords;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.queues.Connection;
import io.gq.simulation.workload.workflows.JobTrail.Lease;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Leases jobs, and runs one {@link Attempt} after the other. */
final class WorkflowWorker implements AutoCloseable {

    static final Duration LEASE = Duration.ofSeconds(3);

    final WorkflowQueue queue;
    final Router router;
    final Producer producer;
    final Connection connection;
    private final Stage stage;
    private final boolean reliable;

    WorkflowWorker(WorkflowQueue queue, Router router, String name, boolean reliable) {
        this.queue = queue;
        this.stage = queue.stage;
        this.router = router;
        this.reliable = reliable;
        this.producer = new Producer(router, name);
        LeaseRequest request = LeaseRequest.newBuilder()
                .setQueue(queue.name())
                .setWorker(name)
                .setRecordsMax(reliable ? 10 : Draw.between(stage.random(), 1, 5))
                .setBytesMax(1 << 20)
                .build();
        this.connection = Connection.of(
                router, queue.topic, request, !reliable && stage.random().nextBoolean());
    }

    boolean hasMishap(int oneIn) {
        return !reliable && Draw.oneIn(stage.random(), oneIn);
    }

    /** Leases once, and returns whether it has received a job. */
    boolean work() {
        Connection.Leases leases;
        try {
            leases = connection.lease();
        } catch (CallFailure e) {
            e.expect();
            stage.note(queue.name() + ": lease -> " + e.code());
            return false;
        }
        List<Attempt> attempts = new ArrayList<>();
        List<LeasedRecords> ranges = leases.response().getRecordsList();
        for (LeasedRecords range : ranges) {
            List<StoredRecord> records = StoredRecord.leased(ranges, range);
            require(
                    records.size() == range.getToOffset() - range.getFromOffset()
                            && (records.size() == 1 || range.getStepsCount() == 0),
                    "A lease has the wrong number of records: %s",
                    range);
            records.forEach(record -> attempts.add(receive(range, record, leases.askedNs())));
        }
        attempts.forEach(Attempt::run);
        return !attempts.isEmpty();
    }

    private Attempt receive(LeasedRecords range, StoredRecord record, long askedNs) {
        JobTrail trail = queue.history.trail(record.header(BrokerHeaders.ID));
        Lease lease = new Lease(
                queue.history.turn(range.getToken()), record, range.getStepsList(), askedNs, stage.nanoTime());
        trail.leases.add(lease);
        stage.note(queue.name() + ": leased " + trail + " at " + range.getPartition() + "-" + record.offset()
                + " with token " + range.getToken() + " and " + range.getStepsCount() + " steps");
        if (queue.isTrimmed(range.getPartition(), record.offset())) {
            stage.reached(
                    lease.turn().generation() == 0
                            ? "workflow: leased after its log was trimmed"
                            : "workflow: leased after its log was trimmed, in a restored queue");
        }
        if (record.headers().containsKey(BrokerHeaders.REDRIVEN) && range.getStepsCount() > 0) {
            stage.reached("workflow: dead job retried with its steps");
        }
        return new Attempt(this, trail, lease);
    }

    @Override
    public void close() {
        connection.close();
        producer.close();
    }
}
