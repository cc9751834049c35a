package io.gq.broker.loads;

import com.google.protobuf.ByteString;
import io.gq.broker.grpc.AliasingMarshaller;
import io.gq.broker.grpc.Answers;
import io.gq.broker.grpc.Connection;
import io.gq.broker.grpc.Requests;
import io.gq.broker.grpc.Responses;
import io.gq.core.TopicId;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import io.gq.partition.leader.load.LoadProposer.Progress;
import io.gq.partition.leader.load.LoadProposer.Records;
import io.gq.partition.state.load.RowTranslation.SourceRows;
import io.gq.proto.v1.AdvanceStartRequest;
import io.gq.proto.v1.CreateLoadingTopicRequest;
import io.gq.proto.v1.DiscardTopicRequest;
import io.gq.proto.v1.DiscardTopicResponse;
import io.gq.proto.v1.LoadGroupSettingsRequest;
import io.gq.proto.v1.LoadGroupSettingsResponse;
import io.gq.proto.v1.LoadProgress;
import io.gq.proto.v1.LoadRecordsRequest;
import io.gq.proto.v1.LoadRecordsResponse;
import io.gq.proto.v1.LoadRowsRequest;
import io.gq.proto.v1.LoadedTopicResponse;
import io.gq.proto.v1.LoadingPartition;
import io.gq.proto.v1.LoadsGrpc;
import io.gq.proto.v1.OpenTopicRequest;
import io.gq.proto.v1.UpdateLoadingTopicRequest;
import io.gq.proto.v1.ValidateLoadRequest;
import io.gq.proto.v1.ValidateLoadResponse;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Translates the gRPC service {@code Loads} into calls of {@link LoadService}. */
final class LoadsEndpoint implements LoadsGrpc.AsyncService, BindableService {

    private final LoadService service;
    private final ByteBudget produceBudget;

    /** @param produceBudget is charged for records until they are committed */
    LoadsEndpoint(LoadService service, ByteBudget produceBudget) {
        this.service = service;
        this.produceBudget = produceBudget;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return AliasingMarshaller.install(
                LoadsGrpc.bindService(this), LoadsGrpc.getAppendMethod(), LoadRecordsRequest.parser());
    }

    @Override
    public void create(CreateLoadingTopicRequest request, StreamObserver<LoadedTopicResponse> out) {
        Answers.respond(
                out,
                caller -> service.create(
                        caller,
                        new TopicService.NewTopic(
                                request.getName(),
                                request.getPartitions(),
                                request.getReplicas(),
                                request.getConfigMap()),
                        request.getSource()),
                LoadsEndpoint::response);
    }

    @Override
    public void validate(ValidateLoadRequest request, StreamObserver<ValidateLoadResponse> out) {
        Answers.respond(
                out,
                caller -> CompletableFuture.completedFuture(
                        service.validate(caller, LoadValidation.checkWellFormed(request))));
    }

    @Override
    public void update(UpdateLoadingTopicRequest request, StreamObserver<LoadedTopicResponse> out) {
        Answers.respond(
                out,
                caller -> service.update(
                        caller,
                        Requests.topic(request.getTopic()),
                        request.getSetMap(),
                        request.getUnsetList(),
                        request.getAnnotationsMap()),
                LoadsEndpoint::response);
    }

    @Override
    public void progress(LoadingPartition request, StreamObserver<LoadProgress> out) {
        Answers.respond(
                out,
                caller -> service.progress(caller, topic(request), request.getPartition()),
                LoadsEndpoint::response);
    }

    @Override
    public StreamObserver<LoadRecordsRequest> append(StreamObserver<LoadRecordsResponse> out) {
        Connection connection = Connection.current();
        return LoadStream.start(
                (ServerCallStreamObserver<LoadRecordsResponse>) out,
                List.of(connection.produceBytes(), produceBudget),
                request -> service.append(
                        connection.principal(),
                        topic(request.getPartition()),
                        request.getPartition().getPartition(),
                        new Records(
                                request.getExpectedEnd(),
                                AliasingMarshaller.writable(request.getBatches()),
                                request.getEndOffset())));
    }

    @Override
    public void advanceStart(AdvanceStartRequest request, StreamObserver<LoadProgress> out) {
        Answers.respond(
                out,
                caller -> service.advanceStart(
                        caller,
                        topic(request.getPartition()),
                        request.getPartition().getPartition(),
                        request.getStartOffset()),
                LoadsEndpoint::response);
    }

    @Override
    public void putRows(LoadRowsRequest request, StreamObserver<LoadProgress> out) {
        Answers.respond(
                out,
                caller -> service.putRows(
                        caller,
                        topic(request.getPartition()),
                        request.getPartition().getPartition(),
                        rows(request)),
                LoadsEndpoint::response);
    }

    @Override
    public void putGroupSettings(LoadGroupSettingsRequest request, StreamObserver<LoadGroupSettingsResponse> out) {
        Answers.respond(
                out,
                caller -> service.putGroupSettings(caller, request.getGroup(), request.getSettingsMap()),
                done -> LoadGroupSettingsResponse.getDefaultInstance());
    }

    @Override
    public void open(OpenTopicRequest request, StreamObserver<LoadedTopicResponse> out) {
        Answers.respond(
                out,
                caller -> service.open(caller, Requests.topic(request.getTopic()), request.getQueuesList()),
                LoadsEndpoint::response);
    }

    @Override
    public void discard(DiscardTopicRequest request, StreamObserver<DiscardTopicResponse> out) {
        Answers.respond(
                out,
                caller -> service.discard(caller, Requests.topic(request.getTopic())),
                done -> DiscardTopicResponse.getDefaultInstance());
    }

    private static SourceRows rows(LoadRowsRequest request) {
        Map<TopicId, TopicId> topicIds = new HashMap<>();
        request.getTopicIdsList().forEach(change -> topicIds.put(id(change.getFrom()), id(change.getTo())));
        return new SourceRows(
                request.getEndOffset(),
                request.getFirstRow(),
                request.getRows().asReadOnlyByteBuffer(),
                request.getLast(),
                topicIds);
    }

    private static TopicId id(ByteString bytes) {
        return Requests.topicId(bytes).orElseThrow(() -> Requests.invalid("topic id", "empty", "16 bytes"));
    }

    private static TopicSpec topic(LoadingPartition partition) {
        return Requests.topic(partition.getTopic());
    }

    private static LoadedTopicResponse response(TopicDescription topic) {
        return LoadedTopicResponse.newBuilder().setTopic(Responses.topic(topic)).build();
    }

    private static LoadProgress response(Progress progress) {
        return LoadProgress.newBuilder()
                .setStartOffset(progress.startOffset())
                .setEndOffset(progress.endOffset())
                .setRows(progress.rows())
                .setComplete(progress.complete())
                .build();
    }
}
