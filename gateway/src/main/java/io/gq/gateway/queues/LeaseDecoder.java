package io.gq.gateway.queues;

import io.gq.core.BrokerException;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobEncoding;
import io.gq.core.queue.LeaseCursor;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.core.service.QueueService;
import io.gq.gateway.cluster.Texts;
import io.gq.gateway.queues.Leases.Item;
import io.gq.gateway.records.RecordView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Turns leased ranges into the items of a response, and into settlements for the offsets that yield none. Used once. */
final class LeaseDecoder {

    private static final int RESPONSE_LENGTH = 4 << 20;

    private final QueueService.Queue queue;
    private final Duration duration;
    private final int recordBytesMax;
    private final boolean storesSteps;
    private final List<Item> items = new ArrayList<>();
    private final List<Settlement> settlements = new ArrayList<>();
    private long length;

    /** @param storesSteps whether leases say so with a list of steps, which keeps a worker from running a step in vain */
    LeaseDecoder(QueueService.Queue queue, Duration duration, int recordBytesMax, boolean storesSteps) {
        this.storesSteps = storesSteps;
        this.queue = queue;
        this.duration = duration;
        this.recordBytesMax = recordBytesMax;
    }

    List<Item> items() {
        return items;
    }

    List<Settlement> settlements() {
        return settlements;
    }

    void add(Leased range) {
        var cursor = new LeaseCursor(range.partition(), range.from(), range.to(), range.token(), settlements::add);
        for (RecordBatch batch : RecordBatches.in(range.batches())) {
            if (length < RESPONSE_LENGTH && cursor.next() < cursor.end(batch)) {
                try {
                    DecodeGate.run(() -> addBatch(range, cursor, batch));
                } catch (CorruptBatchException e) {
                    cursor.fail(cursor.end(batch), "The record cannot be decoded: " + e.getMessage());
                } catch (BrokerException e) {
                    break; // the broker is busy, which must not count as an attempt
                }
            }
        }
        cursor.release();
    }

    private void addBatch(Leased range, LeaseCursor cursor, RecordBatch batch) {
        batch.validate(Integer.MAX_VALUE);
        List<Record> records =
                batch.control() ? List.of() : DecodedBatch.of(batch).between(cursor.next(), range.to());
        cursor.read(batch, records, record -> {
            if (length >= RESPONSE_LENGTH) {
                return false;
            }
            if (RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers()) > recordBytesMax) {
                cursor.fail(
                        record.offset() + 1,
                        "HTTP workers cannot receive records larger than " + recordBytesMax + " bytes.");
            } else {
                Item item = item(range, record);
                items.add(item);
                length += item.record().length() + StepView.length(range.steps());
            }
            return true;
        });
    }

    private Item item(Leased range, Record record) {
        long timeoutMs = JobEncoding.timeoutOf(record.headers()).toMillis();
        return new Item(
                new LeaseId(LeaseId.hash(queue), range.partition(), record.offset(), range.token()).toString(),
                duration.toMillis(),
                range.attempts() + 1,
                Texts.label(range.isolation()),
                JobEncoding.header(record.headers(), BrokerHeaders.ID).orElse(null),
                JobEncoding.header(record.headers(), BrokerHeaders.JOB_TYPE).orElse(null),
                timeoutMs > 0 ? timeoutMs : null,
                Texts.orNull(BatchHeaders.member(record.headers())),
                BatchResult.in(record.headers()).orElse(null),
                RecordView.of(range.partition(), record, recordBytesMax),
                storesSteps && range.steps().isEmpty() ? List.of() : StepView.of(range.steps()));
    }
}
