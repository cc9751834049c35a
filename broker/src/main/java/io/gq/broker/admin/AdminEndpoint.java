package io.gq.broker.admin;

import io.gq.broker.grpc.Answers;
import io.gq.broker.grpc.Connection;
import io.gq.broker.grpc.Requests;
import io.gq.broker.grpc.Responses;
import io.gq.broker.tiering.StoreAdopter;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.ClusterService;
import io.gq.core.service.Principal;
import io.gq.core.service.Services;
import io.gq.core.service.StorageService;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicService.NewTopic;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.AddPartitionsRequest;
import io.gq.proto.v1.AddPartitionsResponse;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AdoptStoreRequest;
import io.gq.proto.v1.AdoptStoreResponse;
import io.gq.proto.v1.AlterTopicRequest;
import io.gq.proto.v1.AlterTopicResponse;
import io.gq.proto.v1.BalanceLeadersRequest;
import io.gq.proto.v1.BalanceLeadersResponse;
import io.gq.proto.v1.CreateTopicRequest;
import io.gq.proto.v1.CreateTopicResponse;
import io.gq.proto.v1.DeleteRecordsRequest;
import io.gq.proto.v1.DeleteRecordsResponse;
import io.gq.proto.v1.DeleteTopicRequest;
import io.gq.proto.v1.DeleteTopicResponse;
import io.gq.proto.v1.DescribeClusterRequest;
import io.gq.proto.v1.DescribeClusterResponse;
import io.gq.proto.v1.DescribeTopicRequest;
import io.gq.proto.v1.DescribeTopicResponse;
import io.gq.proto.v1.FinalizeUpgradeRequest;
import io.gq.proto.v1.FinalizeUpgradeResponse;
import io.gq.proto.v1.ListTopicsRequest;
import io.gq.proto.v1.ListTopicsResponse;
import io.gq.proto.v1.RecoverPartitionRequest;
import io.gq.proto.v1.RecoverPartitionResponse;
import io.gq.proto.v1.TransferLeaderRequest;
import io.gq.proto.v1.TransferLeaderResponse;
import io.gq.proto.v1.VerifyPartitionRequest;
import io.gq.proto.v1.VerifyPartitionResponse;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The Admin service of the wire, call by call. */
public final class AdminEndpoint extends AdminGrpc.AdminImplBase {

    private final TopicService topics;
    private final StorageService storage;
    private final ClusterService cluster;
    private final ReplicaAdmin replicas;
    private final PartitionRecovery recovery;
    private final PartitionVerification verification;
    private final UpgradeFinalization upgrade;
    private final StoreAdopter store;
    private final Authorizer authorizer;
    private final Executor executor;

    /** @param executor runs calls that ask other brokers */
    public AdminEndpoint(Services services, Operators operators, Authorizer authorizer, Executor executor) {
        this.authorizer = authorizer;
        this.topics = services.topics();
        this.storage = services.storage();
        this.cluster = services.cluster();
        this.replicas = operators.replicas();
        this.recovery = operators.recovery();
        this.verification = operators.verification();
        this.upgrade = operators.upgrade();
        this.store = operators.store();
        this.executor = executor;
    }

    @Override
    public void createTopic(CreateTopicRequest request, StreamObserver<CreateTopicResponse> out) {
        NewTopic topic =
                new NewTopic(request.getName(), request.getPartitions(), request.getReplicas(), request.getConfigMap());
        Answers.respond(
                out,
                caller -> (request.getValidateOnly()
                                ? CompletableFuture.completedFuture(topics.preview(caller, topic))
                                : topics.create(caller, topic, Duration.ofMillis(request.getWaitMs())))
                        .thenApply(made -> CreateTopicResponse.newBuilder()
                                .setTopic(Responses.topic(made))
                                .build()));
    }

    @Override
    public void deleteTopic(DeleteTopicRequest request, StreamObserver<DeleteTopicResponse> out) {
        Answers.respond(
                out,
                caller -> topics.delete(caller, request.getName(), Duration.ofMillis(request.getWaitMs()))
                        .thenApply(done -> DeleteTopicResponse.getDefaultInstance()));
    }

    @Override
    public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> out) {
        Answers.read(out, caller -> {
            ListTopicsResponse.Builder response = ListTopicsResponse.newBuilder();
            topics.list(caller).stream()
                    .filter(topic -> request.getName().isEmpty() || topic.name().equals(request.getName()))
                    .forEach(topic -> response.addTopics(Responses.topic(topic)));
            return response.build();
        });
    }

    @Override
    public void describeTopic(DescribeTopicRequest request, StreamObserver<DescribeTopicResponse> out) {
        Principal caller = Connection.currentPrincipal();
        Answers.respondOn(executor, out, () -> {
            if (request.getWithDigest()) { // reads every record of every replica
                authorizer.check(caller, Operation.ALTER, Resource.CLUSTER);
            }
            TopicDescription topic = topics.describe(caller, TopicSpec.named(request.getName()));
            return replicas.describe(topic, request.getPartitionsList(), request.getWithDigest())
                    .thenApply(found -> DescribeTopicResponse.newBuilder()
                            // asked for again: a leader may have changed while a replica was waited for
                            .setTopic(Responses.topic(
                                    topics.describe(caller, new TopicSpec(Optional.of(topic.id()), topic.name()))))
                            .addAllReplicas(found)
                            .build());
        });
    }

    @Override
    public void alterTopic(AlterTopicRequest request, StreamObserver<AlterTopicResponse> out) {
        Answers.respond(
                out,
                caller -> topics.alter(caller, request.getName(), request.getSetMap(), request.getUnsetList())
                        .thenApply(topic -> AlterTopicResponse.newBuilder()
                                .setTopic(Responses.topic(topic))
                                .build()));
    }

    @Override
    public void addPartitions(AddPartitionsRequest request, StreamObserver<AddPartitionsResponse> out) {
        Answers.respond(
                out,
                caller -> topics.addPartitions(
                                caller,
                                request.getName(),
                                request.getPartitions(),
                                Duration.ofMillis(request.getWaitMs()))
                        .thenApply(topic -> AddPartitionsResponse.newBuilder()
                                .setTopic(Responses.topic(topic))
                                .build()));
    }

    @Override
    public void deleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> out) {
        Answers.respond(out, caller -> {
            TopicDescription found =
                    topics.describe(caller, new TopicSpec(Requests.topicId(request.getTopicId()), request.getTopic()));
            TopicSpec topic = new TopicSpec(Optional.of(found.id()), found.name());
            int partition = Requests.partition(request.getPartition());
            OptionalLong before =
                    request.hasBeforeOffset() ? OptionalLong.of(request.getBeforeOffset()) : OptionalLong.empty();
            return storage.planDeletion(caller, topic, partition, before)
                    .thenCompose(plan -> request.getValidateOnly()
                            ? CompletableFuture.completedFuture(plan)
                            : storage.deleteRecords(caller, topic, partition, OptionalLong.of(plan.endOffset()))
                                    .thenApply(start -> plan))
                    .thenApply(plan -> DeleteRecordsResponse.newBuilder()
                            .setStartOffset(plan.startOffset())
                            .setEndOffset(plan.endOffset())
                            .setTopicId(Responses.topic(found).getId())
                            .build());
        });
    }

    @Override
    public void describeCluster(DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> out) {
        Answers.read(
                out,
                caller -> Responses.cluster(
                        cluster.describe(caller, Connection.current().listener())));
    }

    @Override
    public void transferLeader(TransferLeaderRequest request, StreamObserver<TransferLeaderResponse> out) {
        Answers.respond(
                out,
                caller -> replicas.transferLeader(request)
                        .thenApply(done -> TransferLeaderResponse.getDefaultInstance()));
    }

    @Override
    public void balanceLeaders(BalanceLeadersRequest request, StreamObserver<BalanceLeadersResponse> out) {
        Answers.respondOn(executor, out, replicas::balanceLeaders);
    }

    @Override
    public void recoverPartition(RecoverPartitionRequest request, StreamObserver<RecoverPartitionResponse> out) {
        Answers.respondOn(executor, out, () -> recovery.recover(request));
    }

    @Override
    public void verifyPartition(VerifyPartitionRequest request, StreamObserver<VerifyPartitionResponse> out) {
        Answers.respondOn(executor, out, () -> verification.verify(request));
    }

    @Override
    public void finalizeUpgrade(FinalizeUpgradeRequest request, StreamObserver<FinalizeUpgradeResponse> out) {
        Answers.respondOn(executor, out, () -> upgrade.run(request));
    }

    @Override
    public void adoptStore(AdoptStoreRequest request, StreamObserver<AdoptStoreResponse> out) {
        Answers.respondOn(executor, out, () -> store.run(request));
    }
}
