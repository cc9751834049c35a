package io.gq.broker.transactions;

import io.gq.broker.groups.ShardedGroupService;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.service.Router;
import io.gq.coordinator.Ids;
import io.gq.core.service.TopicSpec;
import io.gq.core.service.TransactionService.Producer;
import io.gq.partition.state.transaction.OpenTransaction;
import io.gq.proto.v1.ConfirmRequest;
import io.gq.proto.v1.ConfirmResponse;
import io.gq.proto.v1.EnlistRequest;
import io.gq.proto.v1.EnlistResponse;
import io.gq.proto.v1.ResolveRequest;
import io.gq.proto.v1.ResolveResponse;
import io.gq.proto.v1.TransactionMarker;
import io.gq.proto.v1.TransactionRecords;
import io.gq.proto.v1.WriteMarkerRequest;
import io.gq.proto.v1.WriteMarkerResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Serves the calls of {@code transaction_peer.proto} from this broker's replicas. A method throws if another broker is responsible. */
record LocalTransactionPeer(Router router, ShardedGroupService shards, Duration barrierTimeout) {

    public CompletableFuture<EnlistResponse> enlist(EnlistRequest request) {
        Producer producer = new Producer(
                request.getTransactionalId(),
                request.getProducer().getProducerId(),
                request.getProducer().getEpoch());
        return shards.coordinator(producer.transactionalId())
                .transactions()
                .enlist(producer, request.getParticipants(), request.getAdd())
                .thenApply(
                        number -> EnlistResponse.newBuilder().setNumber(number).build());
    }

    public CompletableFuture<WriteMarkerResponse> writeMarker(WriteMarkerRequest request) {
        TransactionMarker marker = request.getMarker();
        CompletableFuture<?> written = request.hasPartition()
                ? router.leader(
                                new TopicSpec(
                                        Optional.of(
                                                Ids.topic(request.getPartition().getTopicId())),
                                        ""),
                                request.getPartition().getPartition())
                        .appender()
                        .appendMarker(marker.getProducerId(), marker.getNumber(), marker.getCommit())
                : shards.coordinator(request.getGroup()).transactionalOffsets().mark(request.getGroup(), marker);
        return written.thenApply(done -> WriteMarkerResponse.getDefaultInstance());
    }

    public CompletableFuture<ResolveResponse> resolve(ResolveRequest request) {
        return shards.coordinator(request.getTransactionalId())
                .transactions()
                .resolve(request.getTransactionalId(), request.getProducerId(), request.getNumber(), request.getAbort())
                .thenApply(marker -> {
                    ResolveResponse.Builder response = ResolveResponse.newBuilder();
                    marker.ifPresent(response::setMarker);
                    return response.build();
                });
    }

    public CompletableFuture<ConfirmResponse> confirm(ConfirmRequest request) {
        CompletableFuture<Boolean> complete = request.hasRecords()
                ? hasRecords(request.getProducerId(), request.getNumber(), request.getRecords())
                : shards.coordinator(request.getOffsets().getGroup())
                        .transactionalOffsets()
                        .hasStaged(request.getProducerId(), request.getNumber(), request.getOffsets());
        return complete.thenApply(
                result -> ConfirmResponse.newBuilder().setComplete(result).build());
    }

    private CompletableFuture<Boolean> hasRecords(long producerId, long number, TransactionRecords records) {
        HostedPartition replica =
                router.leader(new TopicSpec(Optional.of(Ids.topic(records.getTopicId())), ""), records.getPartition());
        return replica.group().readBarrier(barrierTimeout).thenApply(done -> {
            OpenTransaction open = replica.transactions().open(producerId);
            return open != null && open.number() == number && open.records() == records.getCount();
        });
    }
}
