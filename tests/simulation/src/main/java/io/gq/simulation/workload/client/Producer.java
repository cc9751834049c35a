package io.gq.simulation.workload.client;

import static io.gq.simulation.workload.client.Checks.require;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordBatches;
import io.gq.proto.v1.AllocateProducerIdRequest;
import io.gq.proto.v1.AllocateProducerIdResponse;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.ProduceResponse;
import io.gq.testing.history.Append;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An idempotent producer for one actor at a time. It reports failures in its results, and fails the run on an unexpected one. */
public final class Producer implements AutoCloseable {

    private final Router router;
    private final String name;
    private final ErrorCode[] expected;
    private final BatchSender sender;
    private final Map<TopicPartition, Sequence> sequences = new HashMap<>();

    private static final class Sequence {
        final long producerId;
        final short epoch;
        int next;
        ByteString lastBatch = ByteString.EMPTY;
        long lastOffset;

        Sequence(AllocateProducerIdResponse identity) {
            producerId = identity.getProducerId();
            epoch = (short) identity.getProducerEpoch();
        }
    }

    /**
     * @param name identifies it in the trace
     * @param expected the errors, besides temporary ones, that do not fail the run
     */
    public Producer(Router router, String name, ErrorCode... expected) {
        this.router = router;
        this.name = name;
        this.expected = expected.clone();
        this.sender = new BatchSender(router);
    }

    public Produced send(TopicPartition partition, NewRecord record) {
        return send(partition, Batch.of(record));
    }

    public Produced send(TopicPartition partition, Batch batch) {
        return pipeline(partition, List.of(batch)).get(0);
    }

    /** Sends at most {@link BatchSender#WINDOW} batches without waiting in between. */
    public List<Produced> pipeline(TopicPartition partition, List<Batch> batches) {
        List<Produced> results = numberAndSend(partition, batches);
        for (int i = 0; i < batches.size(); i++) {
            Produced result = results.get(i);
            router.stage().note(name + ": produce " + batches.get(i) + " to " + partition + " -> " + result);
            if (!result.expect(expected).acknowledged()) {
                sequences.remove(
                        partition); // the next sequence number is uncertain, so the next batch takes a new producer id
            } else if (result.response().getDuplicate()) {
                router.stage().reached("produce: retry recognized as a duplicate");
            }
        }
        return results;
    }

    private List<Produced> numberAndSend(TopicPartition partition, List<Batch> batches) {
        Sequence sequence = sequences.get(partition);
        if (sequence == null) {
            try {
                sequence = new Sequence(router.retry(this::allocateId));
            } catch (CallFailure e) {
                return Collections.nCopies(
                        batches.size(), new Produced(Append.Result.FAILED, ProduceResponse.getDefaultInstance(), e));
            }
            sequences.put(partition, sequence);
        }
        List<ByteString> encoded = new ArrayList<>();
        for (Batch batch : batches) {
            ByteBuffer bytes = batch.encode(router.stage().wallMs());
            RecordBatches.stampProducer(bytes, sequence.producerId, sequence.epoch, sequence.next);
            sequence.next += batch.records().size();
            encoded.add(ByteString.copyFrom(bytes));
        }
        List<Produced> results = sender.send(partition, "", encoded);
        sequence.lastBatch = encoded.get(encoded.size() - 1);
        sequence.lastOffset = results.get(results.size() - 1).offset();
        return results;
    }

    private AllocateProducerIdResponse allocateId() {
        AllocateProducerIdResponse response = router.call(
                router.anyBroker(),
                BrokerGrpc.getAllocateProducerIdMethod(),
                AllocateProducerIdRequest.getDefaultInstance());
        CallFailure.throwIfSet(response.getError());
        return response;
    }

    /** Repeats the last batch if it was acknowledged, as if the response had been lost, and checks that it keeps its offset. */
    public void resendLast(TopicPartition partition) {
        Sequence sequence = sequences.get(partition);
        if (sequence == null) {
            return;
        }
        Produced again =
                sender.send(partition, "", List.of(sequence.lastBatch)).get(0).expect(expected);
        router.stage().note(name + ": resend offset " + sequence.lastOffset + " to " + partition + " -> " + again);
        require(
                !again.acknowledged()
                        || (again.offset() == sequence.lastOffset
                                && again.response().getDuplicate()),
                "A retry of the batch at offset %s of %s returned %s.",
                sequence.lastOffset,
                partition,
                again);
    }

    @Override
    public void close() {
        sender.close();
    }
}
