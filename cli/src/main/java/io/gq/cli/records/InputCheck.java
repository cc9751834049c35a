package io.gq.cli.records;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.BrokerCheck;
import io.gq.cli.support.Change;
import io.gq.cli.support.Topics;
import io.gq.cli.support.UsageException;
import io.gq.client.GqException;
import io.gq.client.admin.TopicDescription;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The dry run of {@code gq produce}, which reads the whole input. */
final class InputCheck {

    private final TopicDescription topic;
    private final Compression codec;
    private final long batchBytesMax;
    private final List<ProducerRecord> sample = new ArrayList<>();

    InputCheck(TopicDescription topic, @Nullable Compression requested) {
        this.topic = topic;
        this.codec = requested != null
                ? requested
                : Compression.named(topic.config().getOrDefault("compression_type", ""))
                        .orElse(Compression.NONE);
        this.batchBytesMax =
                Long.parseLong(topic.config().getOrDefault("max_message_size", Long.toString(Long.MAX_VALUE)));
    }

    Change run(RecordLines lines, RecordParser parser) throws IOException {
        long number = 0;
        long records = 0;
        long bytes = 0;
        for (ByteBuffer line = lines.next(); line != null; line = lines.next()) {
            number++;
            try {
                ProducerRecord record = parser.record(line);
                if (record != null) {
                    check(record, number);
                    if (records < BrokerCheck.SAMPLE_RECORDS && bytes < BrokerCheck.SAMPLE_BYTES) {
                        sample.add(record);
                    }
                    records++;
                    bytes += line.remaining();
                }
            } catch (UsageException e) {
                throw new UsageException("line " + number + ": " + e.getMessage());
            }
        }
        return new Change("produce " + Amounts.count(records, "record") + " (" + Amounts.size(bytes) + ") to topic "
                + topic.name());
    }

    /** The first records that {@link #run} has read. */
    List<ProducerRecord> sample() {
        return sample;
    }

    private void check(ProducerRecord record, long number) {
        record.partition().ifPresent(partition -> Topics.partition(topic, partition));
        if (record.key() == null
                && topic.config().getOrDefault("cleanup_policy", "").contains("compact")) {
            throw new GqException(
                    ErrorCode.INVALID_REQUEST, "line " + number + ": a record of a compacted topic needs a key");
        }
        var unused = BrokerHeaders.of(record.headers());
        long bound = RecordBatch.HEADER_BYTES
                + RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
        if (bound > batchBytesMax) {
            RecordBatchBuilder batch = new RecordBatchBuilder(codec, (int) bound);
            batch.append(0, record.key(), record.value(), record.headers());
            int bytes = batch.build().remaining();
            if (bytes > batchBytesMax) {
                throw new GqException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "line " + number + ": " + bytes + " bytes (expected: <= " + batchBytesMax
                                + ", the topic's max_message_size)");
            }
        }
    }
}
