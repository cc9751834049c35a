package io.gq.broker.peer;

import io.gq.proto.v1.AcquirePermitsRequest;
import io.gq.proto.v1.AcquirePermitsResponse;
import io.gq.proto.v1.AppendBatchRequest;
import io.gq.proto.v1.AppendLettersRequest;
import io.gq.proto.v1.AppendLettersResponse;
import io.gq.proto.v1.CommittedGroupOffsetsResponse;
import io.gq.proto.v1.ReadLettersRequest;
import io.gq.proto.v1.ReadLettersResponse;
import io.gq.proto.v1.ReadRedriveNotesRequest;
import io.gq.proto.v1.SyncQueueRequest;
import io.gq.proto.v1.SyncQueueResponse;
import io.gq.proto.v1.TallyBatchesRequest;
import io.gq.proto.v1.TallyBatchesResponse;
import java.util.concurrent.CompletableFuture;

/** The calls that other brokers make on behalf of their queues, as described in peer.proto. Thread-safe; no method blocks. */
public interface QueuePeer {

    /** Returns the batch's offset. */
    CompletableFuture<Long> appendBatch(AppendBatchRequest request);

    CompletableFuture<AppendLettersResponse> appendLetters(AppendLettersRequest request);

    CompletableFuture<ReadLettersResponse> readLetters(ReadLettersRequest request);

    CompletableFuture<CommittedGroupOffsetsResponse> readRedriveNotes(ReadRedriveNotesRequest request);

    CompletableFuture<SyncQueueResponse> syncQueue(SyncQueueRequest request);

    CompletableFuture<AcquirePermitsResponse> acquirePermits(AcquirePermitsRequest request);

    CompletableFuture<TallyBatchesResponse> tallyBatches(TallyBatchesRequest request);
}
