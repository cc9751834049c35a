package io.gq.simulation.workload.queues;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.Isolation;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.SettlementKind;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.QueueRecorder;
import io.gq.testing.history.Read;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Leases records and settles them in every possible way. It sends each settlement once, so that a rejection is certain. */
final class Worker implements Runnable {

    private static final Duration INTERVAL = Duration.ofMillis(300);

    private final Stage stage;
    private final RandomGenerator random;
    private final QueueModel queue;
    private final LeaseRequest request;
    private final Connection connection;
    private final boolean reliable;

    private Worker(Router router, QueueModel queue, LeaseRequest.Builder options, boolean streams, boolean reliable) {
        this.stage = router.stage();
        this.random = stage.random();
        this.queue = queue;
        this.request = options.setQueue(queue.name()).setBytesMax(1 << 20).build();
        this.connection = Connection.of(router, queue.topic, request, streams);
        this.reliable = reliable;
    }

    /** A worker that also fails, stalls and drops records. The one with number 0 accepts every record. */
    static Worker unreliable(Stage stage, QueueModel queue, int number) {
        RandomGenerator random = stage.random();
        LeaseRequest.Builder options = LeaseRequest.newBuilder()
                .setWorker(queue.name() + "-w" + number)
                .setRecordsMax(Draw.oneOf(random, List.of(1, 5, 20)))
                .setConfirmsStart(random.nextBoolean());
        if (number == 0) {
            options.addTags(QueueModel.TAG);
        } else if (queue.settings.getJobs()) {
            options.addTypes("");
        }
        return new Worker(new Router(stage), queue, options, random.nextBoolean(), false);
    }

    /** A worker that acknowledges every record unless it is hopeless. */
    static Worker reliable(Router router, QueueModel queue, int recordsMax) {
        LeaseRequest.Builder options = LeaseRequest.newBuilder()
                .setWorker(queue.name() + "-last")
                .setRecordsMax(recordsMax)
                .addTags(QueueModel.TAG);
        return new Worker(router, queue, options, false, true);
    }

    String name() {
        return request.getWorker();
    }

    @Override
    public void run() {
        try (connection) {
            while (stage.running()) {
                work();
                stage.think(INTERVAL);
            }
        }
    }

    /** Leases once, and returns the records that it has processed. */
    List<Delivery> work() {
        List<Delivery> deliveries;
        try {
            deliveries = receive(connection.lease());
        } catch (CallFailure e) {
            e.expect();
            stage.note(name() + ": lease -> " + e.code());
            stage.pause(INTERVAL);
            return List.of();
        }
        if (!deliveries.isEmpty()) {
            process(deliveries);
        }
        return deliveries;
    }

    private List<Delivery> receive(Connection.Leases leases) {
        List<Delivery> deliveries = new ArrayList<>();
        List<LeasedRecords> ranges = leases.response().getRecordsList();
        for (LeasedRecords range : ranges) {
            TopicPartition partition = queue.topic.partition(range.getPartition());
            List<StoredRecord> records = StoredRecord.leased(ranges, range);
            // Neither queue has offsets without a record among those that it delivers.
            require(records.size() == range.getToOffset() - range.getFromOffset(), "A lease lacks records: %s", range);
            for (StoredRecord record : records) {
                QueueRecorder.Held held = queue.leases.given(
                        name(), partition, record.offset(), range.getToken(), range.getAttempts(), leases.askedNs());
                deliveries.add(accept(new Delivery(partition, record, range, held)));
            }
        }
        return deliveries;
    }

    private Delivery accept(Delivery delivery) {
        StoredRecord record = delivery.record();
        queue.records.read(new Read(name(), delivery.partition(), record.offset(), delivery.name(), true));
        stage.note(name() + ": leased " + delivery.name() + " at " + delivery.partition() + "/" + record.offset()
                + " token=" + delivery.lease().getToken() + " attempts="
                + delivery.lease().getAttempts());
        String tag = record.headers().get(BrokerHeaders.TAGS);
        require(tag == null || request.getTagsList().contains(tag), "%s lacks the tag of %s.", name(), record);
        String type = record.headers().getOrDefault(BrokerHeaders.JOB_TYPE, "");
        require(
                request.getTypesCount() == 0 || request.getTypesList().contains(type),
                "%s does not handle %s.",
                name(),
                record);
        if (delivery.lease().getIsolation() != Isolation.ISOLATION_NONE) {
            stage.reached("queue: suspect delivered after its lease expired");
        }
        return delivery;
    }

    private void process(List<Delivery> deliveries) {
        Settler settler = new Settler(stage, queue, connection, name());
        if (request.getConfirmsStart()) {
            settler.settle(
                    deliveries.stream()
                            .filter(one -> one.lease().getIsolation() != Isolation.ISOLATION_NONE)
                            .toList(),
                    any -> SettlementKind.SETTLEMENT_KIND_START);
        }
        if (!reliable) {
            int mishap = random.nextInt(40);
            if (mishap == 0) {
                return; // it has crashed
            } else if (mishap == 1) {
                stage.pause(queue.lease().plus(Draw.millis(random, -300, 1_000)));
            } else if (mishap == 2) {
                stage.pause(queue.lease().dividedBy(2));
                settler.settle(deliveries, any -> SettlementKind.SETTLEMENT_KIND_EXTEND);
                stage.pause(queue.lease().multipliedBy(3).dividedBy(4));
            } else if (mishap < 12) {
                stage.pause(Draw.millis(random, 10, 400));
            }
        }
        settler.settle(deliveries, this::fate);
    }

    private SettlementKind fate(Delivery delivery) {
        if (QueueModel.isHopeless(delivery.record())) {
            return SettlementKind.SETTLEMENT_KIND_RETRY;
        }
        return switch (reliable ? -1 : random.nextInt(25)) {
            case 0, 1 -> SettlementKind.SETTLEMENT_KIND_RETRY;
            case 2 -> SettlementKind.SETTLEMENT_KIND_RELEASE;
            case 3 -> SettlementKind.SETTLEMENT_KIND_REJECT;
            default -> SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE;
        };
    }
}
