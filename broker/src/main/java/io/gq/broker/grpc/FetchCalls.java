package io.gq.broker.grpc;

import io.gq.broker.config.FetchConfig;
import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.BufferLoan;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.ClusterService;
import io.gq.core.service.FetchService;
import io.gq.core.service.FetchService.FetchQuery;
import io.gq.core.service.FetchService.Fetched;
import io.gq.core.service.FetchService.OffsetQuery;
import io.gq.core.service.FetchService.PartitionQuery;
import io.gq.core.service.ReadLevel;
import io.gq.core.service.Services;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.FetchPartition;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.FetchedPartition;
import io.gq.proto.v1.ListOffsetsPartition;
import io.gq.proto.v1.ListOffsetsRequest;
import io.gq.proto.v1.ListOffsetsResponse;
import io.gq.proto.v1.ListedOffset;
import io.grpc.stub.ServerCallStreamObserver;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Serves reads, with one long poll per request. Thread-safe. */
final class FetchCalls {

    private final FetchService service;
    private final ClusterService cluster;
    private final Supplier<FetchConfig> limits;
    private final ByteBudget process;
    private final LongSupplier nanoTime;
    private final FrontDoorMetrics metrics;

    FetchCalls(Services services, Supplier<FetchConfig> limits, LongSupplier nanoTime, FrontDoorMetrics metrics) {
        this.service = services.fetch();
        this.cluster = services.cluster();
        this.limits = limits;
        this.process = services.budgets().fetch();
        this.nanoTime = nanoTime;
        this.metrics = metrics;
    }

    FetchCharge newCharge(Connection connection) {
        return new FetchCharge(connection.fetchBytes(), process);
    }

    /**
     * Passes the response or the failure to the receiver, once. The response is valid until the receiver returns.
     *
     * @return what is waited for, which the caller may cancel
     * @throws BrokerException if the request is invalid
     */
    CompletableFuture<?> fetch(Connection connection, FetchRequest request, FetchCharge charge, FetchStream receiver) {
        BufferLoan loan = new BufferLoan();
        FetchQuery query = query(request, loan);
        if (!connection.fetchBytes().hasRoom() || !process.hasRoom()) {
            receiver.respond(throttled(request));
            return CompletableFuture.completedFuture(null);
        }
        long start = nanoTime.getAsLong();
        CompletableFuture<List<Fetched>> polled = service.fetch(connection.principal(), query);
        Completions.whenDone(polled, (fetched, failure) -> {
            // gRPC copies a message into its own buffers before onNext returns.
            try (loan) {
                if (failure != null) {
                    receiver.fail(failure);
                } else {
                    receiver.respond(response(connection, charge, request, fetched, start));
                }
            } catch (RuntimeException | Error e) {
                receiver.fail(e);
                throw e;
            }
        });
        return polled;
    }

    void listOffsets(
            Connection connection, ListOffsetsRequest request, ServerCallStreamObserver<ListOffsetsResponse> out) {
        List<OffsetQuery> queries = new ArrayList<>();
        for (ListOffsetsPartition p : checkCount(request.getPartitionsList())) {
            queries.add(new OffsetQuery(
                    Requests.topic(p.getTopic()),
                    Requests.partition(p.getPartition()),
                    Requests.at(p),
                    Requests.isolation(request.getIsolation())));
        }
        Completions.respondWhenDone(
                out,
                service.listOffsets(connection.principal(), queries, level(request.getReadLevel())),
                (listed, failure) -> {
                    if (failure != null) {
                        fail(out, failure);
                        return;
                    }
                    ListOffsetsResponse.Builder response = ListOffsetsResponse.newBuilder();
                    for (int i = 0; i < listed.size(); i++) {
                        FetchService.Listed l = listed.get(i);
                        ListedOffset.Builder b = ListedOffset.newBuilder()
                                .setTopicId(request.getPartitions(i).getTopic().getId())
                                .setPartition(request.getPartitions(i).getPartition())
                                .setOffset(l.offset())
                                .setTimestampMs(l.timestampMs())
                                .setTerm(l.term());
                        if (l.error() != null) {
                            b.setError(error(
                                    connection,
                                    l.error(),
                                    queries.get(i).topic(),
                                    queries.get(i).partition()));
                        }
                        response.addPartitions(b);
                    }
                    reply(out, response.build());
                });
    }

    private FetchQuery query(FetchRequest request, BufferLoan loan) {
        FetchConfig config = limits.get();
        List<PartitionQuery> partitions = new ArrayList<>();
        for (FetchPartition p : checkCount(request.getPartitionsList())) {
            partitions.add(new PartitionQuery(
                    Requests.topic(p.getTopic()),
                    Requests.partition(p.getPartition()),
                    p.getOffset(),
                    Requests.atMost(
                            "max_bytes",
                            p.getMaxBytes(),
                            config.partitionBytesMax().bytes()),
                    Requests.notNegative("max_records", p.getMaxRecords()),
                    p.getHighWatermarkSeen()));
        }
        Duration wait = Duration.ofMillis(Requests.notNegative("max_wait_ms", request.getMaxWaitMs()));
        return new FetchQuery(
                partitions,
                wait.compareTo(config.waitMax()) < 0 ? wait : config.waitMax(),
                Requests.notNegative("min_bytes", request.getMinBytes()),
                Requests.atMost(
                        "max_bytes",
                        request.getMaxBytes(),
                        Math.min(config.responseBytesMax().bytes(), FetchService.ANSWER_BYTES_MAX)),
                level(request.getReadLevel()),
                Requests.isolation(request.getIsolation()),
                null,
                loan,
                null,
                false);
    }

    private FetchReply response(
            Connection connection, FetchCharge charge, FetchRequest request, List<Fetched> fetched, long start) {
        long bytes = fetched.stream().mapToLong(f -> f.batches().remaining()).sum();
        if (!charge.tryCharge(bytes)) {
            return throttled(request);
        }
        FetchReply response = new FetchReply();
        for (int i = 0; i < fetched.size(); i++) {
            response.add(
                    partition(connection, request.getPartitions(i), fetched.get(i)),
                    fetched.get(i).batches());
        }
        metrics.fetchDone(bytes, nanoTime.getAsLong() - start);
        return response;
    }

    private FetchedPartition partition(Connection connection, FetchPartition asked, Fetched f) {
        FetchedPartition.Builder b = FetchedPartition.newBuilder()
                .setTopicId(asked.getTopic().getId())
                .setPartition(asked.getPartition())
                .setHighWatermark(f.highWatermark())
                .setLogStartOffset(f.logStartOffset())
                .setNextOffset(f.nextOffset());
        BrokerException e = f.error();
        if (e != null) {
            b.setError(error(connection, e, Requests.topic(asked.getTopic()), asked.getPartition()));
        }
        return b.build();
    }

    private io.gq.proto.v1.Error error(Connection connection, BrokerException e, TopicSpec topic, int partition) {
        metrics.refused(e.code());
        return ErrorMapping.toProto(
                e,
                e.code() == ErrorCode.NOT_LEADER
                        ? cluster.leader(connection.principal(), connection.listener(), topic, partition)
                                .map(Responses::leader)
                        : Optional.empty());
    }

    private FetchReply throttled(FetchRequest request) {
        BrokerException e = new BrokerException(
                ErrorCode.THROTTLED,
                "pending fetch responses exceed fetch.connection_bytes_max or fetch.process_bytes_max");
        FetchReply response = new FetchReply();
        for (FetchPartition p : request.getPartitionsList()) {
            metrics.refused(e.code());
            response.add(
                    FetchedPartition.newBuilder()
                            .setTopicId(p.getTopic().getId())
                            .setPartition(p.getPartition())
                            .setHighWatermark(-1)
                            .setLogStartOffset(-1)
                            .setNextOffset(p.getOffset())
                            .setError(ErrorMapping.toProto(e))
                            .build(),
                    ByteBuffer.allocate(0));
        }
        return response;
    }

    private ReadLevel level(io.gq.proto.v1.ReadLevel asked) {
        ReadLevel level = Requests.level(asked);
        return level == ReadLevel.COMMITTED && !limits.get().followerReads() ? ReadLevel.LEADER : level;
    }

    private <T> List<T> checkCount(List<T> partitions) {
        if (partitions.isEmpty() || partitions.size() > limits.get().partitionsMax()) {
            throw Requests.invalid(
                    "partitions", partitions.size(), "1 to " + limits.get().partitionsMax());
        }
        return partitions;
    }

    void fail(ServerCallStreamObserver<?> out, Throwable failure) {
        metrics.refused(ErrorMapping.toBrokerException(failure).code());
        if (out.isCancelled()) {
            return;
        }
        out.onError(ErrorMapping.toStatus(failure));
    }

    private static <T> void reply(ServerCallStreamObserver<T> out, T response) {
        if (out.isCancelled()) {
            return;
        }
        out.onNext(response);
        out.onCompleted();
    }
}
