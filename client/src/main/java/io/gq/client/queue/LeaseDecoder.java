package io.gq.client.queue;

import io.gq.client.GqException;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.internal.Codecs;
import io.gq.client.internal.StepMessages;
import io.gq.core.BrokerException;
import io.gq.core.TopicPartition;
import io.gq.core.queue.LeaseCursor;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.proto.v1.LeaseResponse;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.SettlementKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Extracts the records from lease responses, and settles the leased offsets that yield no record. */
final class LeaseDecoder {

    private static final Logger LOG = LoggerFactory.getLogger(LeaseDecoder.class);

    private final QueueSource source;
    private final Settlements settlements;
    private final Consumer<GqException> failed;

    /** A batch that is decompressed once for all the ranges leased from it. */
    private record Unpacked(RecordBatch batch, List<Record> records) {}

    /** @param failed is told if this process cannot decode a valid batch, which no retry changes */
    LeaseDecoder(QueueSource source, Settlements settlements, Consumer<GqException> failed) {
        this.source = source;
        this.settlements = settlements;
        this.failed = failed;
    }

    List<QueueRecord> records(LeaseResponse response, long requestedAt) {
        long now = source.now();
        List<QueueRecord> records = new ArrayList<>();
        IdentityHashMap<LeasedRecords, List<Unpacked>> unpacked = new IdentityHashMap<>();
        for (LeasedRecords leased : response.getRecordsList()) {
            TopicPartition partition = new TopicPartition(source.topic(), leased.getPartition());
            Duration duration = leased.getLeaseMs() == 0 ? source.lease() : Duration.ofMillis(leased.getLeaseMs());
            var cursor = new LeaseCursor(
                    leased.getPartition(),
                    leased.getFromOffset(),
                    leased.getToOffset(),
                    leased.getToken(),
                    this::settle);
            try {
                for (Unpacked batch : unpacked.computeIfAbsent(holder(response, leased), LeaseDecoder::unpack)) {
                    cursor.read(batch.batch(), batch.records(), record -> {
                        ConsumedRecord consumed = new ConsumedRecord(partition, record);
                        Lease lease = new Lease(leased.getToken(), duration, leased.getIsolation(), requestedAt, now);
                        return records.add(new QueueRecord(
                                consumed,
                                lease,
                                leased.getAttempts(),
                                priority(consumed),
                                StepMessages.steps(leased.getStepsList())));
                    });
                }
                cursor.release();
            } catch (GqException e) {
                // The records are sound, so they go to another worker without losing an attempt.
                cursor.release();
                failed.accept(e);
            } catch (BrokerException e) {
                LOG.warn(
                        "corrupt batch partition={} offset={} reason={}",
                        leased.getPartition(),
                        cursor.next(),
                        e.getMessage());
                cursor.fail(leased.getToOffset(), "corrupted in transit");
            }
        }
        return records;
    }

    private int priority(ConsumedRecord record) {
        if (!source.priorities()) {
            return 0;
        }
        String text = record.header(BrokerHeaders.PRIORITY).orElse("");
        return text.length() == 1 ? Math.max(0, Character.digit(text.charAt(0), 10)) : 0;
    }

    /** Returns the element of the response that carries the batches of a range. */
    private static LeasedRecords holder(LeaseResponse response, LeasedRecords leased) {
        int of = leased.getBatchesOf();
        return of > 0 && of <= response.getRecordsCount() ? response.getRecords(of - 1) : leased;
    }

    private static List<Unpacked> unpack(LeasedRecords holder) {
        List<Unpacked> batches = new ArrayList<>();
        for (RecordBatch batch : RecordBatches.in(holder.getBatches().asReadOnlyByteBuffer())) {
            batch.validate(Integer.MAX_VALUE);
            List<Record> records = new ArrayList<>();
            if (!batch.control()) {
                Codecs.loaded(batch.compression());
                batch.records().forEach(records::add);
            }
            batches.add(new Unpacked(batch, records));
        }
        return batches;
    }

    private void settle(Settlement range) {
        SettlementKind kind = SettlementKind.valueOf("SETTLEMENT_KIND_" + range.kind());
        for (long offset = range.from(); offset < range.to(); offset++) {
            settlements.submitQuietly(kind, range.partition(), offset, range.token(), range.text());
        }
    }
}
