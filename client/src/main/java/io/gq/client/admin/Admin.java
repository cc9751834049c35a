package io.gq.client.admin;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.admin.internal.TopicDescriptions;
import io.gq.client.internal.AnyBroker.CallFailed;
import io.gq.client.internal.AnyBroker.Reply;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.NamedObject;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AddPartitionsRequest;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AdoptStoreRequest;
import io.gq.proto.v1.AlterConfigRequest;
import io.gq.proto.v1.AlterTopicRequest;
import io.gq.proto.v1.BalanceLeadersRequest;
import io.gq.proto.v1.BalanceLeadersResponse;
import io.gq.proto.v1.ConfigChange;
import io.gq.proto.v1.ConfigGrpc;
import io.gq.proto.v1.ConfigResponse;
import io.gq.proto.v1.CreateTopicRequest;
import io.gq.proto.v1.DeleteTopicRequest;
import io.gq.proto.v1.DescribeClusterRequest;
import io.gq.proto.v1.DescribeConfigRequest;
import io.gq.proto.v1.DescribeTopicRequest;
import io.gq.proto.v1.DescribeTopicResponse;
import io.gq.proto.v1.FinalizeUpgradeRequest;
import io.gq.proto.v1.ListTopicsRequest;
import io.gq.proto.v1.ListTopicsResponse;
import io.gq.proto.v1.RecoverPartitionRequest;
import io.gq.proto.v1.StoreStatus;
import io.gq.proto.v1.TransferLeaderRequest;
import io.gq.proto.v1.TrustedReplica;
import io.gq.proto.v1.VerifyPartitionRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Manages topics and the cluster. Calls block, retry transient failures on other brokers, and fail after a timeout (30
 * s by default). This class is thread-safe. It holds no resources, so closing it is optional.
 */
public final class Admin implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Selects no replica, whereas an empty list of partitions selects all. */
    private static final int NO_PARTITION = -1;

    private static final ListTopicsRequest LAST_KNOWN =
            ListTopicsRequest.newBuilder().setLastKnown(true).build();

    private final ClientRuntime runtime;
    private final Duration timeout;

    /** For internal use; call {@link io.gq.client.GqClient#admin()} instead. */
    public Admin(ClientRuntime runtime) {
        this(runtime, TIMEOUT);
    }

    private Admin(ClientRuntime runtime, Duration timeout) {
        this.runtime = runtime;
        this.timeout = timeout;
    }

    /** Returns an admin client that applies the given timeout to each call. */
    public Admin within(Duration limit) {
        return new Admin(runtime, limit);
    }

    /** Creates a topic and waits until every partition has a leader. */
    public TopicDescription createTopic(NewTopic topic) {
        return createTopic(topic, false);
    }

    /** Validates a topic and returns its replica placement without creating it. */
    public TopicDescription validateTopic(NewTopic topic) {
        return createTopic(topic, true);
    }

    private TopicDescription createTopic(NewTopic topic, boolean validateOnly) {
        Errors.checkTopic(topic.name());
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(topic.name())
                .setPartitions(topic.partitions())
                .setReplicas(topic.replicas())
                .putAllConfig(topic.config())
                .setValidateOnly(validateOnly)
                .setWaitMs(waitMs())
                .build();
        long started = runtime.outside().nanoTime().getAsLong();
        try {
            return TopicDescriptions.of(
                    call(AdminGrpc.getCreateTopicMethod(), request).value().getTopic());
        } catch (CallFailed e) {
            // made by an earlier try of this call, whose answer was lost or came before all its leaders
            if (e.uncertain() && e.reason().code() == ErrorCode.TOPIC_EXISTS && !validateOnly) {
                return awaitLeaders(topic.name(), started + timeout.toNanos());
            }
            throw e.reason();
        }
    }

    private TopicDescription awaitLeaders(String name, long deadline) {
        Duration remaining =
                Duration.ofNanos(deadline - runtime.outside().nanoTime().getAsLong());
        try {
            return runtime.retry(remaining, e -> e.code() == ErrorCode.TIMEOUT, () -> requireLeaders(name));
        } catch (GqException e) {
            if (e.getCause() instanceof InterruptedException interrupt) {
                throw new GqException(ErrorCode.OUTCOME_UNKNOWN, "createTopic: interrupted", interrupt);
            }
            throw e;
        }
    }

    private TopicDescription requireLeaders(String name) {
        TopicDescription topic = findTopic(name)
                .orElseThrow(() -> new GqException(
                        ErrorCode.UNKNOWN_TOPIC, "topic '" + name + "' was deleted while it was being created"));
        List<Integer> leaderless = topic.partitions().stream()
                .filter(p -> p.leader() == 0)
                .map(PartitionDescription::partition)
                .toList();
        if (leaderless.isEmpty()) {
            return topic;
        }
        throw new GqException(
                ErrorCode.TIMEOUT,
                "topic '" + name + "' was created, but " + leaderless.size() + " of "
                        + topic.partitions().size() + " partitions have no leader after "
                        + timeout.toMillis() + " ms, starting with partition " + leaderless.get(0));
    }

    /** Deletes a topic and its records, and waits until all live replicas have deleted their files. */
    public void deleteTopic(String name) {
        DeleteTopicRequest request = DeleteTopicRequest.newBuilder()
                .setName(name)
                .setWaitMs(waitMs())
                .build();
        try {
            call(bound(AdminGrpc.getDeleteTopicMethod(), NamedObject.topic(name)), request);
        } catch (CallFailed e) {
            if (!e.deletedEarlier(ErrorCode.UNKNOWN_TOPIC)) {
                throw e.reason();
            }
        }
    }

    /** Returns all topics, sorted by name. It needs a broker that reaches the controller. */
    public List<TopicDescription> listTopics() {
        return listTopics(ListTopicsRequest.getDefaultInstance(), unconfirmed -> false);
    }

    /** Like {@link #listTopics()}, but works without the controller, and may therefore be out of date. */
    public List<TopicDescription> lastKnownTopics() {
        return listTopics(LAST_KNOWN, unconfirmed -> true);
    }

    /** Returns a topic if it is among those that the caller may list. Only its absence needs a broker that reaches the controller. */
    public Optional<TopicDescription> findTopic(String name) {
        return listTopics(
                        LAST_KNOWN.toBuilder().setName(name).build(),
                        unconfirmed -> unconfirmed.getTopicsList().stream()
                                .anyMatch(topic -> topic.getName().equals(name)))
                .stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst();
    }

    /** @param accepted whether a list will do although the controller has not confirmed it */
    private List<TopicDescription> listTopics(ListTopicsRequest request, Predicate<ListTopicsResponse> accepted) {
        return runtime
                .metadata()
                .anyBroker()
                .awaitConfirmed(
                        AdminGrpc.getListTopicsMethod(),
                        request,
                        list -> !list.getLastKnown() || accepted.test(list),
                        timeout)
                .getTopicsList()
                .stream()
                .map(TopicDescriptions::of)
                .sorted((a, b) -> a.name().compareTo(b.name()))
                .toList();
    }

    /** Returns a topic's metadata. Unlike {@link #describeTopic(String)}, it waits for no replica. */
    public TopicDescription topic(String name) {
        return describeTopic(name, List.of(NO_PARTITION)).topic();
    }

    public TopicDetails describeTopic(String name) {
        return describeTopic(name, List.of());
    }

    /**
     * Returns a topic's metadata and the status of its replicas. An unresponsive broker delays it by up to 20 s.
     *
     * @param partitions the partitions whose replicas to query, or empty for all
     */
    public TopicDetails describeTopic(String name, Collection<Integer> partitions) {
        DescribeTopicResponse answer = plain(
                AdminGrpc.getDescribeTopicMethod(),
                DescribeTopicRequest.newBuilder()
                        .setName(name)
                        .addAllPartitions(partitions)
                        .build());
        return new TopicDetails(
                TopicDescriptions.of(answer.getTopic()),
                answer.getReplicasList().stream().map(Descriptions::replica).toList());
    }

    /**
     * Changes the settings of a topic.
     *
     * @param set the settings to override
     * @param unset the settings to reset to their defaults
     */
    public TopicDescription alterTopic(String name, Map<String, String> set, Collection<String> unset) {
        AlterTopicRequest request = AlterTopicRequest.newBuilder()
                .setName(name)
                .putAllSet(set)
                .addAllUnset(unset)
                .build();
        return TopicDescriptions.of(plain(bound(AdminGrpc.getAlterTopicMethod(), NamedObject.topic(name)), request)
                .getTopic());
    }

    /**
     * Adds partitions to a topic and waits until they have leaders. This changes the mapping of keys to partitions.
     *
     * @param partitions the new total number of partitions
     */
    public TopicDescription addPartitions(String name, int partitions) {
        AddPartitionsRequest request = AddPartitionsRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setWaitMs(waitMs())
                .build();
        long started = runtime.outside().nanoTime().getAsLong();
        try {
            return TopicDescriptions.of(
                    call(bound(AdminGrpc.getAddPartitionsMethod(), NamedObject.topic(name)), request)
                            .value()
                            .getTopic());
        } catch (CallFailed e) {
            if (e.uncertain() && e.reason().code() == ErrorCode.INVALID_PARTITIONS) {
                TopicDescription now = awaitLeaders(name, started + timeout.toNanos());
                if (now.partitions().size() == partitions) {
                    return now;
                }
            }
            throw e.reason();
        }
    }

    public ClusterDescription describeCluster() {
        return Descriptions.cluster(
                plain(AdminGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance()));
    }

    /**
     * Returns the settings of running brokers. A broker that does not respond is returned with an error.
     *
     * @param nodes the brokers' ids, or empty for all
     */
    public List<BrokerSettings> describeConfig(Collection<Integer> nodes) {
        return settings(
                ConfigGrpc.getDescribeMethod(),
                DescribeConfigRequest.newBuilder().addAllNodeIds(nodes).build());
    }

    /**
     * Changes settings of running brokers until they restart, and returns the new values. A broker that does not respond
     * does not stop the others, so check each {@link BrokerSettings#error()}. The call is idempotent.
     *
     * @param nodes the brokers' ids, or empty for all
     * @param reset the settings to return to their startup values
     * @throws GqException INVALID_CONFIG or RESTART_REQUIRED if any broker rejects the change; nothing is changed then
     */
    public List<BrokerSettings> alterConfig(
            Collection<Integer> nodes, Map<String, String> set, Collection<String> reset) {
        return changeConfig(nodes, ConfigChange.newBuilder().putAllSet(set).addAllReset(reset));
    }

    /** Returns what {@link #alterConfig} would, without changing anything. */
    public List<BrokerSettings> validateConfig(
            Collection<Integer> nodes, Map<String, String> set, Collection<String> reset) {
        return changeConfig(
                nodes,
                ConfigChange.newBuilder().putAllSet(set).addAllReset(reset).setValidateOnly(true));
    }

    private List<BrokerSettings> changeConfig(Collection<Integer> nodes, ConfigChange.Builder change) {
        return settings(
                ConfigGrpc.getAlterMethod(),
                AlterConfigRequest.newBuilder()
                        .addAllNodeIds(nodes)
                        .setChange(change)
                        .build());
    }

    private <Q> List<BrokerSettings> settings(MethodDescriptor<Q, ConfigResponse> method, Q request) {
        try {
            return plain(method, request).getBrokersList().stream()
                    .map(BrokerSettings::of)
                    .toList();
        } catch (GqException e) {
            throw e.code() == ErrorCode.UNSUPPORTED_VERSION
                    ? new GqException(
                            e.code(), "Listing and changing settings needs brokers of version 0.3.0 or newer.", e)
                    : e;
        }
    }

    /**
     * Requests a report on its machine from the broker at this address. Unlike the other calls, it neither blocks nor retries.
     *
     * @return a future that fails with a {@link GqException}, such as UNSUPPORTED_VERSION for a broker before 0.3.0
     */
    public CompletableFuture<BrokerInspection> inspect(BrokerAddress address) {
        return BrokerInspection.request(runtime, address, timeout);
    }

    /** Reports each broker's version and whether the upgrade can be finalized, without changing anything. */
    public UpgradePlan planUpgrade() {
        return upgrade(true);
    }

    /**
     * Finalizes an upgrade by raising the cluster's feature level. This enables the new version's features and rules
     * out a rollback. The call is idempotent.
     *
     * @throws GqException UPGRADE_UNFINISHED, naming the brokers that are down or not yet upgraded
     */
    public UpgradePlan finalizeUpgrade() {
        return upgrade(false);
    }

    private UpgradePlan upgrade(boolean validateOnly) {
        return Descriptions.upgrade(plain(
                AdminGrpc.getFinalizeUpgradeMethod(),
                FinalizeUpgradeRequest.newBuilder()
                        .setValidateOnly(validateOnly)
                        .build()));
    }

    /** Reports the object store that {@link #adoptStore} would adopt, and fails as that would, without changing anything. */
    public TieringStore planStoreAdoption() {
        return adoption(AdoptStoreRequest.newBuilder().setValidateOnly(true));
    }

    /**
     * Makes the object store the cluster's current one, after a deliberate return to copied disks or to a copy of the store. Each
     * partition then deletes the unknown objects of its earlier Raft terms. The call is idempotent.
     *
     * @param approved from {@link #planStoreAdoption}
     * @return the store as it was before the adoption
     * @throws GqException INVALID_REQUEST if the store no longer is as approved. While another copy of the cluster uses the store, the
     *     call waits until its timeout and then fails
     */
    public TieringStore adoptStore(TieringStore approved) {
        return adoption(AdoptStoreRequest.newBuilder()
                .setApproved(StoreStatus.newBuilder()
                        .setLocation(approved.location())
                        .setState(approved.state())));
    }

    private TieringStore adoption(AdoptStoreRequest.Builder request) {
        StoreStatus store =
                plain(AdminGrpc.getAdoptStoreMethod(), request.build()).getStore();
        return new TieringStore(store.getLocation(), store.getState());
    }

    /** Returns the operations on content routes, with this client's timeout. */
    public Routes routes() {
        return new Routes(this);
    }

    /** Returns the operations on AMQP's exchanges and bindings, with this client's timeout. */
    public Exchanges exchanges() {
        return new Exchanges(this);
    }

    /** Returns the operations that delete a topic's oldest records. */
    public Deletions deletions() {
        return new Deletions(runtime, timeout);
    }

    /** Returns the operations that list connections and read the audit log. */
    public Activity activity() {
        return new Activity(this, runtime, timeout);
    }

    /** Returns the operations that move replicas between brokers, with this client's timeout. */
    public Moves moves() {
        return new Moves(this);
    }

    /** Transfers the leadership of a partition to the given node, or to the preferred leader if the node is 0. */
    public void transferLeader(TopicPartition partition, int toNode) {
        plain(
                AdminGrpc.getTransferLeaderMethod(),
                TransferLeaderRequest.newBuilder()
                        .setTopic(partition.topic())
                        .setPartition(partition.partition())
                        .setToNode(toNode)
                        .build());
    }

    /** Transfers the leadership of every partition to its preferred leader, if that broker is alive and its disk is not full. */
    public LeaderBalance balanceLeaders() {
        BalanceLeadersResponse answer =
                plain(AdminGrpc.getBalanceLeadersMethod(), BalanceLeadersRequest.getDefaultInstance());
        return new LeaderBalance(answer.getMoved(), answer.getPreferred(), answer.getLeft());
    }

    /**
     * Plans the recovery of a partition that has lost its quorum because too many replicas are corrupt or may have lost
     * unsynced records. This call changes nothing.
     *
     * @param allowMissing whether to proceed without unreachable replicas, abandoning records that only they hold. If
     *     the rest are no majority, the plan keeps only the most complete one
     * @throws GqException INVALID_REQUEST from a 0.1.0 broker for a topic with durability=fsync; other rejections are
     *     returned in {@link RecoveryPlan#refusal()}
     */
    public RecoveryPlan planRecovery(TopicPartition partition, boolean allowMissing) {
        return plan(partition, recovery(partition, allowMissing));
    }

    /**
     * Plans a recovery that keeps only the replica on one broker, even if others hold more records. This call changes
     * nothing.
     *
     * @throws GqException UNSUPPORTED_VERSION from a broker before 0.5.0; rejections are returned in {@link
     *     RecoveryPlan#refusal()}
     */
    public RecoveryPlan planRecoveryFrom(TopicPartition partition, int survivor) {
        if (survivor <= 0) {
            throw new IllegalArgumentException("survivor: " + survivor + " (expected: > 0)");
        }
        RecoveryPlan plan = plan(partition, recovery(partition, true).setSurvivor(survivor));
        if (plan.refusal().isEmpty() && !plan.alone()) {
            throw new GqException(
                    ErrorCode.UNSUPPORTED_VERSION, "The broker cannot recover from a single replica. Upgrade it.");
        }
        return plan;
    }

    private RecoveryPlan plan(TopicPartition partition, RecoverPartitionRequest.Builder request) {
        return Descriptions.recovery(
                partition,
                plain(
                        AdminGrpc.getRecoverPartitionMethod(),
                        request.setValidateOnly(true).build()));
    }

    /**
     * Executes a recovery plan and waits for a leader. Records that the plan reports as lost are discarded permanently.
     *
     * @param plan the result of {@link #planRecovery}; rejected if the choice of replicas has changed since
     */
    public RecoveryPlan recover(RecoveryPlan plan, boolean allowMissing) {
        return execute(plan, recovery(plan.partition(), allowMissing));
    }

    /**
     * Like {@link #recover}, for the result of {@link #planRecoveryFrom}. It is rejected if the survivor's log has changed
     * since.
     */
    public RecoveryPlan recoverFrom(RecoveryPlan plan) {
        if (!plan.alone()) {
            throw new IllegalArgumentException("The plan has no survivor; create it with planRecoveryFrom.");
        }
        return execute(
                plan,
                recovery(plan.partition(), false)
                        .setSurvivor(plan.trust().get(0).node()));
    }

    private RecoveryPlan execute(RecoveryPlan plan, RecoverPartitionRequest.Builder request) {
        request.setWaitMs(waitMs());
        plan.trust()
                .forEach(replica -> request.addApproved(TrustedReplica.newBuilder()
                        .setNodeId(replica.node())
                        .setLastTerm(replica.lastTerm())
                        .setLastIndex(replica.lastIndex())
                        .setAlone(plan.alone())));
        try {
            return Descriptions.recovery(
                    plan.partition(),
                    call(AdminGrpc.getRecoverPartitionMethod(), request.build()).value());
        } catch (CallFailed e) {
            // done by an earlier try of this call, whose answer was lost
            if (e.uncertain() && e.reason().code() == ErrorCode.NOTHING_TO_RECOVER) {
                return plan;
            }
            throw e.reason();
        }
    }

    /**
     * Has every replica of a partition read its data from disk and verify the checksums. Corrupt replicas are then
     * rebuilt. The call blocks until all have finished, so a large partition needs a longer {@linkplain #within
     * timeout}. Of a tiered partition, it also checks that every object exists with its size.
     */
    public PartitionVerification verify(TopicPartition partition) {
        return verify(partition, false);
    }

    /** Like {@link #verify(TopicPartition)}, but a broker also downloads every object of a tiered partition and verifies its checksums. */
    public PartitionVerification verifyReadingObjects(TopicPartition partition) {
        return verify(partition, true);
    }

    private PartitionVerification verify(TopicPartition partition, boolean readObjects) {
        VerifyPartitionRequest request = VerifyPartitionRequest.newBuilder()
                .setReadObjects(readObjects)
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setTimeoutMs(waitMs())
                .build();
        return Descriptions.verification(partition, plain(AdminGrpc.getVerifyPartitionMethod(), request));
    }

    private static RecoverPartitionRequest.Builder recovery(TopicPartition partition, boolean allowMissing) {
        return RecoverPartitionRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setAllowMissing(allowMissing);
    }

    @Override
    public void close() {
        // holds nothing of its own
    }

    private int waitMs() {
        return (int) Math.min(Integer.MAX_VALUE, timeout.toMillis() / 4 * 3);
    }

    <Q, R> MethodDescriptor<Q, R> bound(MethodDescriptor<Q, R> method, NamedObject subject) {
        return runtime.identities().current(method, subject, timeout);
    }

    <Q, R> MethodDescriptor<Q, R> pinned(MethodDescriptor<Q, R> method, NamedObject subject) {
        return runtime.identities().pinned(method, subject);
    }

    /** Also succeeds if an attempt whose response was lost has deleted the subject. */
    <Q, R> void delete(MethodDescriptor<Q, R> method, Q request, NamedObject subject, ErrorCode missing) {
        try {
            var unused = call(bound(method, subject), request);
        } catch (CallFailed e) {
            if (!e.deletedEarlier(missing)) {
                throw e.reason();
            }
        }
    }

    <Q, R> R plain(MethodDescriptor<Q, R> method, Q request) {
        return runtime.metadata().anyBroker().await(method, request, timeout);
    }

    <Q, R> Reply<R> call(MethodDescriptor<Q, R> method, Q request) {
        return runtime.metadata().anyBroker().awaitReply(method, request, timeout);
    }
}
