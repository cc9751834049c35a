package io.gq.broker.grpc;

import io.gq.broker.config.FetchConfig;
import io.gq.broker.config.ProduceConfig;
import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.ClusterService;
import io.gq.core.service.ClusterService.TopicMetadata;
import io.gq.core.service.MetadataStatus;
import io.gq.core.service.Services;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.AllocateProducerIdRequest;
import io.gq.proto.v1.AllocateProducerIdResponse;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.HelloRequest;
import io.gq.proto.v1.HelloResponse;
import io.gq.proto.v1.LeaderNews;
import io.gq.proto.v1.ListOffsetsRequest;
import io.gq.proto.v1.ListOffsetsResponse;
import io.gq.proto.v1.MetadataRequest;
import io.gq.proto.v1.MetadataResponse;
import io.gq.proto.v1.ProduceRequest;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.WatchLeadersRequest;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The service {@code gq.v1.Broker}: what producers and consumers call. Safe for use by many threads. */
public final class BrokerEndpoint implements BindableService {

    /** Versions of the protocol spoken here, both inclusive. */
    public static final int API_VERSION_MIN = 1;

    public static final int API_VERSION_MAX = 1;

    /** Full name of the produce method, whose calls touch no file and wait for nothing. */
    public static final String PRODUCE = BrokerGrpc.getProduceMethod().getFullMethodName();

    /** Full name of the fetch method, whose calls read only from memory on their own thread. */
    public static final String FETCH = BrokerGrpc.getFetchMethod().getFullMethodName();

    /** As {@link #FETCH}. */
    public static final String FETCH_STREAM = BrokerGrpc.getFetchStreamMethod().getFullMethodName();

    private static final Duration SWEEP_INTERVAL = Duration.ofMillis(250);

    private final Services services;
    private final ProduceEnvironment produce;
    private final FetchCalls fetchCalls;
    private final FrontDoorMetrics metrics;
    private final LeaderWatches watches;
    private final Scheduler.Cancellable sweep;
    private final Set<ProduceStream> streams = ConcurrentHashMap.newKeySet();
    private final Set<FetchStream> fetches = ConcurrentHashMap.newKeySet();
    private volatile boolean draining;

    /** @param nanoTime monotonic, nanoseconds */
    public BrokerEndpoint(
            LongSupplier nanoTime,
            Scheduler scheduler,
            ProduceConfig produceConfig,
            Supplier<FetchConfig> fetchConfig,
            Services services,
            FrontDoorMetrics metrics) {
        this.services = services;
        this.metrics = metrics;
        this.produce = new ProduceEnvironment(services, produceConfig, nanoTime, metrics);
        this.fetchCalls = new FetchCalls(services, fetchConfig, nanoTime, metrics);
        this.watches = new LeaderWatches(services.cluster(), scheduler);
        this.sweep = scheduler.every(SWEEP_INTERVAL, () -> streams.forEach(ProduceStream::sweep));
    }

    /**
     * Begins the end: streams answer what they have read and close with SHUTTING_DOWN, long polls are answered so at once, and so is
     * every further call.
     */
    public void drain() {
        draining = true;
        streams.forEach(ProduceStream::drain);
        fetches.forEach(FetchStream::drain);
        watches.drain();
        sweep.cancel();
    }

    ClusterService cluster() {
        return services.cluster();
    }

    ByteBudget produceBudget() {
        return produce.process();
    }

    /** Bytes of produce requests that are not answered yet, over all connections. */
    public long produceBytesInFlight() {
        return produce.process().used();
    }

    @Override
    public ServerServiceDefinition bindService() {
        ServerServiceDefinition service = ServiceMethods.replace(
                new Calls().bindService(),
                ServerMethodDefinition.create(
                        withReplies(BrokerGrpc.getFetchMethod()),
                        ServerCalls.asyncUnaryCall((request, out) -> open(out).serveOnly(request))));
        service = ServiceMethods.replace(
                service,
                ServerMethodDefinition.create(
                        withReplies(BrokerGrpc.getFetchStreamMethod()),
                        ServerCalls.asyncBidiStreamingCall(out -> open(out).serveAll())));
        return AliasingMarshaller.install(service, BrokerGrpc.getProduceMethod(), ProduceRequest.parser());
    }

    private static MethodDescriptor<FetchRequest, FetchReply> withReplies(MethodDescriptor<FetchRequest, ?> method) {
        return method.toBuilder(method.getRequestMarshaller(), FetchReply.MARSHALLER)
                .build();
    }

    private FetchStream open(StreamObserver<FetchReply> out) {
        FetchStream stream = new FetchStream(
                fetchCalls, Connection.current(), (ServerCallStreamObserver<FetchReply>) out, fetches::remove);
        fetches.add(stream);
        if (draining) {
            stream.drain();
        }
        return stream;
    }

    private void checkRunning() {
        if (draining) {
            throw new BrokerException(ErrorCode.SHUTTING_DOWN, "the broker is shutting down");
        }
    }

    /** Runs a call's body; what it throws ends the call with that error. */
    private void call(StreamObserver<?> out, Runnable body) {
        try {
            checkRunning();
            body.run();
        } catch (RuntimeException e) {
            metrics.refused(ErrorMapping.toBrokerException(e).code());
            out.onError(ErrorMapping.toStatus(e));
        }
    }

    /** The response reports an unknown topic inside, where the {@link MetadataInterceptor} does not see it. */
    private CompletableFuture<ClusterService.Metadata> confirmedIfAbsent(Supplier<ClusterService.Metadata> read) {
        ClusterService.Metadata known = read.get();
        if (known.topics().stream().noneMatch(BrokerEndpoint::isAbsent)) {
            return CompletableFuture.completedFuture(known);
        }
        return cluster()
                .confirmMetadata()
                .thenApply(status -> status.confirmed()
                        ? read.get()
                        : new ClusterService.Metadata(
                                known.clusterId(),
                                known.controller(),
                                known.imageVersion(),
                                known.brokers(),
                                known.topics().stream()
                                        .map(topic -> isAbsent(topic)
                                                ? new TopicMetadata(topic.name(), null, MetadataStatus.unconfirmed())
                                                : topic)
                                        .toList()));
    }

    /** The empty name and the controller's request only the brokers. */
    private static boolean isAbsent(TopicMetadata topic) {
        return !topic.name().isEmpty()
                && !topic.name().equals(TopicPartition.CONTROLLER.topic())
                && topic.error() != null
                && MetadataStatus.isAbsence(topic.error().code());
    }

    private HelloResponse hello(HelloRequest request) {
        ClusterService.Node info = services.cluster().node(Connection.currentPrincipal());
        HelloResponse.Builder hello = HelloResponse.newBuilder()
                .setClusterId(info.clusterId())
                .setNodeId(info.node().value())
                .setApiVersionMin(API_VERSION_MIN)
                .setApiVersionMax(API_VERSION_MAX)
                .setFeatureLevel(info.featureLevel())
                .setBrokerVersion(info.version())
                .setMessageBytesMax(info.messageBytesMax());
        if (info.clusterId().isEmpty()) {
            hello.setError(ErrorMapping.toProto(new BrokerException(
                    ErrorCode.NOT_READY,
                    "the cluster has not formed yet; its first start needs all configured controllers")));
        } else if (!request.getExpectedClusterId().isEmpty()
                && !request.getExpectedClusterId().equals(info.clusterId())) {
            hello.setError(ErrorMapping.toProto(new BrokerException(
                    ErrorCode.CLUSTER_MISMATCH,
                    "the broker belongs to cluster " + info.clusterId() + ", but the client requires cluster "
                            + request.getExpectedClusterId())));
        }
        return hello.build();
    }

    /** What gRPC calls. */
    private final class Calls extends BrokerGrpc.BrokerImplBase {

        @Override
        public void hello(HelloRequest request, StreamObserver<HelloResponse> out) {
            call(out, () -> {
                out.onNext(BrokerEndpoint.this.hello(request));
                out.onCompleted();
            });
        }

        @Override
        public void metadata(MetadataRequest request, StreamObserver<MetadataResponse> out) {
            call(out, () -> {
                Connection connection = Connection.current();
                CompletableFuture<ClusterService.Metadata> metadata = confirmedIfAbsent(() -> services.cluster()
                        .metadata(connection.principal(), connection.listener(), request.getTopicsList()));
                Answers.answer(
                        out,
                        () -> metadata,
                        found -> Responses.metadata(found).toBuilder()
                                .setAbsenceConfirmed(true)
                                .build());
            });
        }

        @Override
        public StreamObserver<ProduceRequest> produce(StreamObserver<ProduceResponse> out) {
            ProduceStream stream = new ProduceStream(
                    produce, Connection.current(), (ServerCallStreamObserver<ProduceResponse>) out, streams::remove);
            streams.add(stream);
            stream.start();
            if (draining) {
                stream.drain();
            }
            return stream;
        }

        @Override
        public void listOffsets(ListOffsetsRequest request, StreamObserver<ListOffsetsResponse> out) {
            call(
                    out,
                    () -> fetchCalls.listOffsets(
                            Connection.current(), request, (ServerCallStreamObserver<ListOffsetsResponse>) out));
        }

        @Override
        public void watchLeaders(WatchLeadersRequest request, StreamObserver<LeaderNews> out) {
            call(out, () -> watches.add(Connection.current(), request, (ServerCallStreamObserver<LeaderNews>) out));
        }

        @Override
        public void allocateProducerId(
                AllocateProducerIdRequest request, StreamObserver<AllocateProducerIdResponse> out) {
            call(
                    out,
                    () -> Completions.respondWhenDone(
                            out, services.producerIds().allocate(Connection.currentPrincipal()), (given, failure) -> {
                                AllocateProducerIdResponse.Builder response = AllocateProducerIdResponse.newBuilder();
                                if (failure == null) {
                                    response.setProducerId(given.producerId()).setProducerEpoch(given.epoch());
                                } else {
                                    BrokerException e = ErrorMapping.toBrokerException(failure);
                                    metrics.refused(e.code());
                                    response.setProducerId(-1).setError(ErrorMapping.toProto(e));
                                }
                                out.onNext(response.build());
                                out.onCompleted();
                            }));
        }
    }
}
