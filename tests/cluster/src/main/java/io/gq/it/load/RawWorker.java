package io.gq.it.load;

import io.gq.core.TopicPartition;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.SettleResponse;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.testing.history.QueueLease.Kind;
import io.gq.testing.history.QueueLease.Result;
import io.gq.testing.history.QueueRecorder;
import io.gq.testing.history.Read;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A worker below the SDK: it says each thing once, so that a refusal is certain. It goes from broker to broker. */
final class RawWorker {

    private static final int WAIT_MS = 300;
    private static final int CALL_S = 5;
    private static final int BYTES_MAX = 1 << 20;

    private final QueueWork work;
    private final String name;
    private final String topic;

    RawWorker(QueueWork work, String name, String topic) {
        this.work = work;
        this.name = name;
        this.topic = topic;
    }

    /** A record that this worker has, and what it sends when it is done with it. */
    private record Taken(QueueRecorder.Held held, Kind kind, Settlement settlement) {}

    /** Settles each record at once. */
    void prompt() {
        rounds(50, Duration.ZERO, 1);
    }

    /** Sleeps, and settles its records then. */
    void sleepy(Duration sleep) {
        rounds(4, sleep, 1);
    }

    /** As one that dies again and again: says nothing of most records that it gets. */
    void silent(Duration sleep) {
        rounds(3, sleep, 0.2);
    }

    /** One visit to each broker. */
    private void rounds(int recordsMax, Duration sleep, double settles) {
        for (FixtureBroker broker : work.cluster().brokers()) {
            try (RawClient client = broker.connect()) {
                for (int i = 0; i < 5 && !work.stopping().getAsBoolean(); i++) {
                    List<Taken> taken =
                            lease(client, 1 + ThreadLocalRandom.current().nextInt(recordsMax));
                    if (!taken.isEmpty()) {
                        LockSupport.parkNanos(sleep.toNanos());
                    }
                    if (!taken.isEmpty() && ThreadLocalRandom.current().nextDouble() < settles) {
                        settle(client, taken);
                    }
                }
            } catch (StatusRuntimeException e) {
                // it leads nothing, is down or stands still: what it may have given out comes back
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(WAIT_MS));
            }
        }
    }

    private QueuesGrpc.QueuesBlockingStub queues(RawClient client) {
        return QueuesGrpc.newBlockingStub(client.channel()).withDeadlineAfter(CALL_S, TimeUnit.SECONDS);
    }

    private List<Taken> lease(RawClient client, int recordsMax) {
        long askedNs = work.recorder().now();
        List<LeasedRecords> leased = queues(client)
                .lease(LeaseRequest.newBuilder()
                        .setQueue(work.queue())
                        .setWorker(name)
                        .setRecordsMax(recordsMax)
                        .setBytesMax(BYTES_MAX)
                        .setWaitMs(WAIT_MS)
                        .build())
                .getRecordsList();
        List<Taken> taken = new ArrayList<>();
        for (LeasedRecords records : leased) {
            TopicPartition partition = new TopicPartition(topic, records.getPartition());
            for (RecordBatch batch : RecordBatches.in(records.getBatches().asReadOnlyByteBuffer())) {
                for (Record record : batch.records()) {
                    if (record.offset() >= records.getFromOffset() && record.offset() < records.getToOffset()) {
                        taken.add(taken(partition, records, record, askedNs));
                    }
                }
            }
        }
        return taken;
    }

    private Taken taken(TopicPartition partition, LeasedRecords leased, Record record, long askedNs) {
        String value = Payload.name(Objects.requireNonNull(record.value()));
        work.records().read(new Read(name, partition, record.offset(), value, true));
        Kind kind = QueueWork.fate(value);
        return new Taken(
                work.recorder()
                        .given(name, partition, record.offset(), leased.getToken(), leased.getAttempts(), askedNs),
                kind,
                Settlement.newBuilder()
                        .setKind(SettlementKind.valueOf("SETTLEMENT_KIND_" + kind))
                        .setPartition(partition.partition())
                        .setFromOffset(record.offset())
                        .setToOffset(record.offset() + 1)
                        .setToken(leased.getToken())
                        .setCause("fails")
                        .build());
    }

    private void settle(RawClient client, List<Taken> taken) {
        List<QueueRecorder.Saying> sayings =
                taken.stream().map(one -> one.held().says(one.kind())).toList();
        SettleResponse answer = queues(client)
                .settle(SettleRequest.newBuilder()
                        .setQueue(work.queue())
                        .addAllSettlements(taken.stream().map(Taken::settlement).toList())
                        .build());
        for (int i = 0; i < sayings.size(); i++) {
            sayings.get(i).answered(result(answer.getErrors(i)));
        }
    }

    private static Result result(Error error) {
        if (error.getName().isEmpty()) {
            return Result.DONE;
        }
        return error.getOutcomeUnknown() ? Result.UNKNOWN : Result.REFUSED;
    }
}
