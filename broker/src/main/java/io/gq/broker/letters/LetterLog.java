package io.gq.broker.letters;

import com.google.protobuf.ByteString;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.machine.PartitionView;
import io.gq.proto.v1.AppendBatchResponse;
import io.gq.proto.v1.AppendLettersResponse;
import io.gq.proto.v1.LetterBatch;
import io.gq.proto.v1.ReadLettersResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Appends and reads letters at the leader of a dead-letter partition. */
public final class LetterLog {

    private static final int RESPONSE_BYTES = 2 << 20;

    private LetterLog() {}

    public static CompletableFuture<AppendLettersResponse> append(
            PartitionAppender appender, List<LetterBatch> letters) {
        List<CompletableFuture<AppendBatchResponse>> results = new ArrayList<>();
        for (LetterBatch letter : letters) {
            UUID identity = identity(letter);
            ByteBuffer batch = ByteBuffer.wrap(letter.getBatch().toByteArray());
            results.add(result(appender.appendDeadLetter(batch, identity, LetterSource.producerId(identity))));
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> AppendLettersResponse.newBuilder()
                        .addAllResults(
                                results.stream().map(CompletableFuture::join).toList())
                        .build());
    }

    /** Reads the disk. */
    public static ReadLettersResponse read(PartitionView log, List<Long> offsets) {
        ReadLettersResponse.Builder response = ReadLettersResponse.newBuilder()
                .setLogStartOffset(log.logStartOffset())
                .setHighWatermark(log.highWatermark());
        BatchReader reader = new BatchReader(log);
        int bytes = 0;
        for (int i = 0; i < offsets.size() && bytes < RESPONSE_BYTES; i++) {
            ByteBuffer batch = reader.at(offsets.get(i));
            if (batch == null || RecordBatch.at(batch, 0).lastOffsetDelta() != 0) {
                response.addBatches(ByteString.EMPTY);
            } else {
                bytes += batch.remaining();
                response.addBatches(ByteString.copyFrom(batch));
            }
        }
        return response.build();
    }

    /** The letter in the form of feature level 2, where the producer table detects a repeat. */
    static ByteBuffer withProducerId(LetterBatch letter) {
        ByteBuffer batch = ByteBuffer.wrap(letter.getBatch().toByteArray());
        RecordBatches.stampProducer(batch, LetterSource.producerId(identity(letter)), (short) 0, 0);
        return batch;
    }

    static CompletableFuture<AppendBatchResponse> result(CompletableFuture<Appended> append) {
        return append.thenApply(appended -> AppendBatchResponse.newBuilder()
                        .setBaseOffset(appended.baseOffset())
                        .build())
                .exceptionally(LetterLog::failed);
    }

    private static UUID identity(LetterBatch letter) {
        return new UUID(letter.getIdentityHigh(), letter.getIdentityLow());
    }

    static AppendBatchResponse failed(Throwable failure) {
        return AppendBatchResponse.newBuilder()
                .setError(ErrorMapping.toProto(ErrorMapping.toBrokerException(failure)))
                .build();
    }
}
