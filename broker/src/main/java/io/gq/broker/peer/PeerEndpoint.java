package io.gq.broker.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.broker.wire.Completions;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.membership.FeatureLevels;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.SnapshotReader;
import io.gq.partition.leader.delay.Firings;
import io.gq.proto.v1.AcceptFeatureLevelRequest;
import io.gq.proto.v1.AcceptFeatureLevelResponse;
import io.gq.proto.v1.AcquirePermitsRequest;
import io.gq.proto.v1.AcquirePermitsResponse;
import io.gq.proto.v1.AdmitReplicaRequest;
import io.gq.proto.v1.AdmitReplicaResponse;
import io.gq.proto.v1.Ages;
import io.gq.proto.v1.AppendBatchRequest;
import io.gq.proto.v1.AppendBatchResponse;
import io.gq.proto.v1.AppendFiringsRequest;
import io.gq.proto.v1.AppendFiringsResponse;
import io.gq.proto.v1.AppendLettersRequest;
import io.gq.proto.v1.AppendLettersResponse;
import io.gq.proto.v1.BrokerReport;
import io.gq.proto.v1.BrokerReportRequest;
import io.gq.proto.v1.CommittedGroupOffsetsResponse;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.ControllerProposal;
import io.gq.proto.v1.ControllerProposalResult;
import io.gq.proto.v1.CopySnapshotRequest;
import io.gq.proto.v1.DescribeReplicaRequest;
import io.gq.proto.v1.DismissReplicaRequest;
import io.gq.proto.v1.DismissReplicaResponse;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.FoundRequest;
import io.gq.proto.v1.FoundResponse;
import io.gq.proto.v1.HandOverRequest;
import io.gq.proto.v1.HandOverResponse;
import io.gq.proto.v1.HeartbeatRequest;
import io.gq.proto.v1.HeartbeatResponse;
import io.gq.proto.v1.MarkTablesRequest;
import io.gq.proto.v1.MarkTablesResponse;
import io.gq.proto.v1.MeshMessage;
import io.gq.proto.v1.PeerGrpc;
import io.gq.proto.v1.ProbeRequest;
import io.gq.proto.v1.ProbeResponse;
import io.gq.proto.v1.ReadLettersRequest;
import io.gq.proto.v1.ReadLettersResponse;
import io.gq.proto.v1.ReadRedriveNotesRequest;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.proto.v1.RestartGroupRequest;
import io.gq.proto.v1.RestartGroupResponse;
import io.gq.proto.v1.SnapshotFrames;
import io.gq.proto.v1.SyncQueueRequest;
import io.gq.proto.v1.SyncQueueResponse;
import io.gq.proto.v1.TallyBatchesRequest;
import io.gq.proto.v1.TallyBatchesResponse;
import io.gq.proto.v1.TrustReplicaRequest;
import io.gq.proto.v1.TrustReplicaResponse;
import io.gq.proto.v1.VerifyReplicaRequest;
import io.gq.proto.v1.VerifyReplicaResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a broker answers to brokers. Probes and founding are answered from the first moment; everything else is NOT_READY until
 * {@link #serve}. A message from a node of another cluster is refused.
 */
public final class PeerEndpoint extends PeerGrpc.PeerImplBase {

    /** Full name of the mesh's method, whose calls have a thread of their own. */
    public static final String MESH = PeerGrpc.getMeshMethod().getFullMethodName();

    /** Full name of the method that streams snapshots, whose calls block on the disk and on the move throttle. */
    public static final String COPY_SNAPSHOT = PeerGrpc.getCopySnapshotMethod().getFullMethodName();

    /**
     * The parts of a node that belongs to a cluster.
     *
     * @param features what all its brokers understand
     * @param acceptLevel marks the data directory with a feature level
     */
    public record Member(
            String clusterId,
            Heartbeats heartbeats,
            Mesh mesh,
            ControllerClient controller,
            Replicas replicas,
            QueuePeer queues,
            Supplier<BrokerReport> report,
            Features features,
            IntConsumer acceptLevel) {}

    private static final Logger LOG = LoggerFactory.getLogger(PeerEndpoint.class);

    private final PeerId self;
    private final Founding founding;
    private final AgeExchange ages;
    private final InstantSource clock;
    private final Executor executor;
    private volatile @Nullable Member member;

    /** @param executor runs what may touch a disk */
    public PeerEndpoint(PeerId self, Founding founding, AgeExchange ages, InstantSource clock, Executor executor) {
        this.self = self;
        this.founding = founding;
        this.ages = ages;
        this.clock = clock;
        this.executor = executor;
    }

    /** From now on the node answers as a member of its cluster. */
    public void serve(Member node) {
        member = node;
    }

    @Override
    public void probe(ProbeRequest request, StreamObserver<ProbeResponse> out) {
        out.onNext(founding.onProbe(request));
        out.onCompleted();
    }

    @Override
    public void found(FoundRequest request, StreamObserver<FoundResponse> out) {
        blocking(out, () -> founding.onFound(request));
    }

    @Override
    public void compareAges(Ages request, StreamObserver<Ages> out) {
        blocking(out, () -> ages.answer(request));
    }

    @Override
    public void report(BrokerReportRequest request, StreamObserver<BrokerReport> out) {
        blocking(out, () -> member(request.getClusterId()).report().get());
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> out) {
        HeartbeatResponse.Builder response =
                HeartbeatResponse.newBuilder().setNodeId(self.node().value()).setIncarnation(self.incarnation());
        try {
            Member node = member(request.getClusterId());
            response.setTakesChanges(node.heartbeats().heard(request));
            response.setClusterId(node.clusterId());
            response.setWallClockMs(clock.millis());
        } catch (BrokerException e) {
            response.setError(ErrorMapping.toProto(e));
        }
        out.onNext(response.build());
        out.onCompleted();
    }

    @Override
    public StreamObserver<MeshMessage> mesh(StreamObserver<MeshMessage> out) {
        try {
            return readyMember().mesh().accept(out);
        } catch (BrokerException e) {
            out.onError(ErrorMapping.toStatus(e));
            return new Unheard<>();
        }
    }

    @Override
    public void proposeToController(ControllerProposal request, StreamObserver<ControllerProposalResult> out) {
        answer(
                out,
                () -> readyMember().controller().proposeHere(command(request)),
                reply -> ControllerProposalResult.newBuilder()
                        .setReply(reply.toByteString())
                        .build(),
                error -> ControllerProposalResult.newBuilder().setError(error).build());
    }

    @Override
    public void dismissReplica(DismissReplicaRequest request, StreamObserver<DismissReplicaResponse> out) {
        answer(
                out,
                () -> member(request.getClusterId())
                        .replicas()
                        .dismiss(GroupId.parse(request.getGroupId()), new NodeId(request.getNodeId())),
                this::dismissed,
                error -> DismissReplicaResponse.newBuilder().setError(error).build());
    }

    private DismissReplicaResponse dismissed(LogPosition position) {
        DismissReplicaResponse.Builder response =
                DismissReplicaResponse.newBuilder().setTerm(position.term());
        if (readyMember().features().has(Feature.REPLICA_MOVES)) {
            response.setIndex(position.index());
        }
        return response.build();
    }

    @Override
    public void admitReplica(AdmitReplicaRequest request, StreamObserver<AdmitReplicaResponse> out) {
        answer(
                out,
                () -> {
                    Member node = member(request.getClusterId());
                    checkVersion(request, node.features().level());
                    return node.replicas()
                            .admit(
                                    GroupId.parse(request.getGroupId()),
                                    new PeerId(new NodeId(request.getNodeId()), request.getIncarnation()),
                                    Duration.ofMillis(request.getTimeoutMs()));
                },
                done -> AdmitReplicaResponse.getDefaultInstance(),
                error -> AdmitReplicaResponse.newBuilder().setError(error).build());
    }

    /** A replica that does not know what the others write would part from them. */
    private static void checkVersion(AdmitReplicaRequest request, int clusterLevel) {
        FeatureLevels.refusal(request.getNodeId(), request.getFeatureLevel(), clusterLevel)
                .ifPresent(tooOld -> {
                    throw new BrokerException(ErrorCode.UNSUPPORTED_VERSION, tooOld);
                });
    }

    @Override
    public void appendFirings(AppendFiringsRequest request, StreamObserver<AppendFiringsResponse> out) {
        answer(
                out,
                () -> member(request.getClusterId())
                        .replicas()
                        .appendFirings(
                                GroupId.parse(request.getGroupId()),
                                new Firings(
                                        ByteBuffer.wrap(request.getBatch().toByteArray()),
                                        request.getSequencesList(),
                                        request.getConfirmedBelow())),
                skipped -> AppendFiringsResponse.newBuilder()
                        .addAllSkipped(skipped)
                        .build(),
                error -> AppendFiringsResponse.newBuilder().setError(error).build());
    }

    @Override
    public void handOver(HandOverRequest request, StreamObserver<HandOverResponse> out) {
        answer(
                out,
                () -> member(request.getClusterId())
                        .replicas()
                        .handOver(
                                GroupId.parse(request.getGroupId()),
                                new NodeId(request.getToNode()),
                                Duration.ofMillis(request.getTimeoutMs())),
                done -> HandOverResponse.getDefaultInstance(),
                error -> HandOverResponse.newBuilder().setError(error).build());
    }

    @Override
    public void appendBatch(AppendBatchRequest request, StreamObserver<AppendBatchResponse> out) {
        answer(
                out,
                () -> member(request.getClusterId()).queues().appendBatch(request),
                offset -> AppendBatchResponse.newBuilder().setBaseOffset(offset).build(),
                error -> AppendBatchResponse.newBuilder().setError(error).build());
    }

    @Override
    public void appendLetters(AppendLettersRequest request, StreamObserver<AppendLettersResponse> out) {
        unary(out, () -> member(request.getClusterId()).queues().appendLetters(request));
    }

    @Override
    public void readLetters(ReadLettersRequest request, StreamObserver<ReadLettersResponse> out) {
        unary(out, () -> member(request.getClusterId()).queues().readLetters(request));
    }

    @Override
    public void readRedriveNotes(ReadRedriveNotesRequest request, StreamObserver<CommittedGroupOffsetsResponse> out) {
        unary(out, () -> member(request.getClusterId()).queues().readRedriveNotes(request));
    }

    @Override
    public void acquirePermits(AcquirePermitsRequest request, StreamObserver<AcquirePermitsResponse> out) {
        unary(out, () -> member(request.getClusterId()).queues().acquirePermits(request));
    }

    @Override
    public void syncQueue(SyncQueueRequest request, StreamObserver<SyncQueueResponse> out) {
        unary(out, () -> member(request.getClusterId()).queues().syncQueue(request));
    }

    @Override
    public void tallyBatches(TallyBatchesRequest request, StreamObserver<TallyBatchesResponse> out) {
        unary(out, () -> member(request.getClusterId()).queues().tallyBatches(request));
    }

    @Override
    public void copySnapshot(CopySnapshotRequest request, StreamObserver<SnapshotFrames> out) {
        try {
            SnapshotReader snapshot = member(request.getClusterId())
                    .replicas()
                    .snapshot(
                            GroupId.parse(request.getGroupId()),
                            request.getHave().asReadOnlyByteBuffer(),
                            request.getNodeId() == 0 ? null : new NodeId(request.getNodeId()));
            new SnapshotSender((ServerCallStreamObserver<SnapshotFrames>) out, snapshot).start();
        } catch (BrokerException | IllegalArgumentException | IOException e) {
            out.onError(ErrorMapping.toStatus(e));
        }
    }

    @Override
    public void describeReplica(DescribeReplicaRequest request, StreamObserver<ReplicaStatus> out) {
        blocking(
                out,
                () -> member(request.getClusterId())
                        .replicas()
                        .describe(
                                GroupId.parse(request.getGroupId()),
                                request.getWithDigest(),
                                request.getWithHolding()));
    }

    @Override
    public void verifyReplica(VerifyReplicaRequest request, StreamObserver<VerifyReplicaResponse> out) {
        answer(
                out,
                () -> member(request.getClusterId()).replicas().verify(GroupId.parse(request.getGroupId()), request),
                verification -> VerifyReplicaResponse.newBuilder()
                        .setVerification(verification)
                        .build(),
                error -> VerifyReplicaResponse.newBuilder().setError(error).build());
    }

    @Override
    public void markTables(MarkTablesRequest request, StreamObserver<MarkTablesResponse> out) {
        answer(
                out,
                () -> member(request.getClusterId())
                        .replicas()
                        .markTables(GroupId.parse(request.getGroupId()), request),
                done -> MarkTablesResponse.getDefaultInstance(),
                error -> MarkTablesResponse.newBuilder().setError(error).build());
    }

    @Override
    public void trustReplica(TrustReplicaRequest request, StreamObserver<TrustReplicaResponse> out) {
        executor.execute(() -> answer(
                out,
                () -> {
                    member(request.getClusterId())
                            .replicas()
                            .trust(
                                    GroupId.parse(request.getGroupId()),
                                    new LogPosition(request.getLastTerm(), request.getLastIndex()));
                    return CompletableFuture.completedFuture(true);
                },
                done -> TrustReplicaResponse.getDefaultInstance(),
                error -> TrustReplicaResponse.newBuilder().setError(error).build()));
    }

    @Override
    public void restartGroup(RestartGroupRequest request, StreamObserver<RestartGroupResponse> out) {
        executor.execute(() -> answer(
                out,
                () -> {
                    member(request.getClusterId())
                            .replicas()
                            .restartAlone(
                                    GroupId.parse(request.getGroupId()),
                                    new LogPosition(request.getLastTerm(), request.getLastIndex()),
                                    request.getKnownTerm());
                    return CompletableFuture.completedFuture(true);
                },
                done -> RestartGroupResponse.getDefaultInstance(),
                error -> RestartGroupResponse.newBuilder().setError(error).build()));
    }

    @Override
    public void acceptFeatureLevel(AcceptFeatureLevelRequest request, StreamObserver<AcceptFeatureLevelResponse> out) {
        executor.execute(() -> answer(
                out,
                () -> {
                    member(request.getClusterId()).acceptLevel().accept(request.getFeatureLevel());
                    return CompletableFuture.completedFuture(true);
                },
                done -> AcceptFeatureLevelResponse.getDefaultInstance(),
                error -> AcceptFeatureLevelResponse.newBuilder().setError(error).build()));
    }

    private Member readyMember() {
        Member node = member;
        if (node == null) {
            throw new BrokerException(
                    ErrorCode.NOT_READY, "node " + self.node() + " is starting and has not joined a cluster yet");
        }
        return node;
    }

    private Member member(String clusterId) {
        Member node = readyMember();
        if (!node.clusterId().equals(clusterId)) {
            throw new BrokerException(
                    ErrorCode.CLUSTER_MISMATCH,
                    "the request is for cluster " + clusterId + ", but node " + self.node() + " belongs to cluster "
                            + node.clusterId());
        }
        return node;
    }

    private static ControllerCommand command(ControllerProposal request) {
        try {
            return ControllerCommand.parseFrom(request.getCommand());
        } catch (InvalidProtocolBufferException e) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, "controller command: " + e.getMessage(), e);
        }
    }

    private static <T, R> void answer(
            StreamObserver<R> out,
            Supplier<CompletableFuture<T>> call,
            Function<T, R> success,
            Function<Error, R> rejection) {
        Completions.respondWhenDone(out, start(call), (value, failure) -> {
            out.onNext(
                    failure == null
                            ? success.apply(value)
                            : rejection.apply(ErrorMapping.toProto(ErrorMapping.toBrokerException(failure))));
            out.onCompleted();
        });
    }

    private <R> void blocking(StreamObserver<R> out, Supplier<R> call) {
        executor.execute(() -> unary(out, () -> CompletableFuture.completedFuture(call.get())));
    }

    static <R> void unary(StreamObserver<R> out, Supplier<CompletableFuture<R>> call) {
        Completions.respondWhenDone(out, start(call), (value, failure) -> {
            if (failure == null) {
                out.onNext(value);
                out.onCompleted();
            } else {
                out.onError(ErrorMapping.toStatus(failure));
            }
        });
    }

    private static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (BrokerException | IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        } catch (RuntimeException e) {
            // Without a response, the caller would wait until its timeout.
            LOG.error("peer call failed unexpectedly", e);
            return CompletableFuture.failedFuture(e);
        }
    }

    /** For what still comes on a stream that was refused. */
    private static final class Unheard<T> implements StreamObserver<T> {
        @Override
        public void onNext(T message) {}

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
    }
}
