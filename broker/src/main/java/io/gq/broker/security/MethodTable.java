package io.gq.broker.security;

import io.gq.core.service.DryRunNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Who may call a remote method at all: clients, operators or brokers. What a client may do to a topic is asked by
 * {@link AuthorizingServices}, which knows the topic. A method that is not in the table is refused.
 */
public final class MethodTable {

    /** Who may call a method. */
    public enum Access {
        /** Anyone, even in enforced mode. */
        PUBLIC,
        /** Callers who are admitted; the service authorizes the rest. */
        CLIENT,
        /** Callers with Alter on the cluster. */
        OPERATOR,
        BROKER
    }

    private static final List<String> PUBLIC =
            List.of("grpc.health.v1.Health/Check", "grpc.health.v1.Health/Watch", "gq.v1.Login/Scram");

    private static final List<String> CONNECT = List.of(
            "gq.v1.Security/Describe",
            "gq.v1.Security/SetMode",
            "gq.v1.Security/CreateUser",
            "gq.v1.Security/AlterUser",
            "gq.v1.Security/SetPassword",
            "gq.v1.Security/DeleteUser",
            "gq.v1.Security/ListUsers",
            "gq.v1.Security/CreateToken",
            "gq.v1.Security/RevokeToken",
            "gq.v1.Security/ListTokens",
            "gq.v1.Security/CreateAcls",
            "gq.v1.Security/DeleteAcls",
            "gq.v1.Security/ListAcls",
            "gq.v1.Security/AlterQuota",
            "gq.v1.Security/ListQuotas",
            "gq.v1.Security/PutTenant",
            "gq.v1.Security/DeleteTenant",
            "gq.v1.Security/ListTenants",
            "gq.v1.Security/Restore",
            "gq.v1.Issuers/Put",
            "gq.v1.Issuers/Delete",
            "gq.v1.Issuers/List",
            "gq.v1.Issuers/CheckToken",
            "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
            "gq.v1.Broker/Hello",
            "gq.v1.Broker/Metadata",
            "gq.v1.Broker/Produce",
            "gq.v1.Broker/Fetch",
            "gq.v1.Broker/FetchStream",
            "gq.v1.Broker/ListOffsets",
            "gq.v1.Broker/AllocateProducerId",
            "gq.v1.Broker/WatchLeaders",
            "gq.v1.Admin/CreateTopic",
            "gq.v1.Admin/DeleteTopic",
            "gq.v1.Admin/ListTopics",
            "gq.v1.Admin/DescribeTopic",
            "gq.v1.Admin/AlterTopic",
            "gq.v1.Admin/AddPartitions",
            "gq.v1.Admin/DeleteRecords",
            "gq.v1.Diagnostics/ListConnections",
            "gq.v1.Diagnostics/ReadAudit",
            "gq.v1.Admin/DescribeCluster",
            "gq.v1.Scaling/Describe",
            "gq.v1.Config/Describe",
            "gq.v1.Config/Alter",
            "gq.v1.Moves/List",
            "gq.v1.Routes/Create",
            "gq.v1.Routes/Alter",
            "gq.v1.Routes/SetPaused",
            "gq.v1.Routes/Delete",
            "gq.v1.Routes/List",
            "gq.v1.Routes/Preview",
            "gq.v1.Routes/Check",
            "gq.v1.Exchanges/Create",
            "gq.v1.Exchanges/Delete",
            "gq.v1.Exchanges/List",
            "gq.v1.Exchanges/Bind",
            "gq.v1.Exchanges/Unbind",
            "gq.v1.Exchanges/ListBindings",
            "gq.v1.Exchanges/ListTemporaryQueues",
            "gq.v1.Exchanges/DeleteTemporaryQueue",
            "gq.v1.Backups/Begin",
            "gq.v1.Backups/Pause",
            "gq.v1.Backups/CaptureOffsets",
            "gq.v1.Backups/CapturePartitions",
            "gq.v1.Backups/Resume",
            "gq.v1.Backups/ReadMetadata",
            "gq.v1.Backups/ReadOffsets",
            "gq.v1.Backups/ReadRows",
            "gq.v1.Backups/ReadRecords",
            "gq.v1.Backups/Release",
            "gq.v1.Backups/Complete",
            "gq.v1.Groups/Heartbeat",
            "gq.v1.Groups/Leave",
            "gq.v1.Groups/Commit",
            "gq.v1.Groups/Committed",
            "gq.v1.Groups/Describe",
            "gq.v1.Groups/List",
            "gq.v1.Groups/Delete",
            "gq.v1.Transactions/InitProducer",
            "gq.v1.Transactions/CommitOffsets",
            "gq.v1.Transactions/End",
            "gq.v1.Transactions/List",
            "gq.v1.Transactions/Abort",
            "gq.v1.Transactions/ListInPartition",
            "gq.v1.Transactions/AbortInPartition",
            "gq.v1.Queues/Create",
            "gq.v1.Queues/Delete",
            "gq.v1.Queues/List",
            "gq.v1.Queues/Lease",
            "gq.v1.Queues/Settle",
            "gq.v1.Queues/SaveSteps",
            "gq.v1.Queues/Signal",
            "gq.v1.Queues/Work",
            "gq.v1.Queues/Depth",
            "gq.v1.Queues/Jobs",
            "gq.v1.Queues/OtherTypes",
            "gq.v1.Queues/Batch",
            "gq.v1.Queues/Alter",
            "gq.v1.Queues/Purge",
            "gq.v1.Queues/Workers",
            "gq.v1.Queues/ListDeadLetters",
            "gq.v1.Queues/Redrive",
            "gq.v1.Queues/Discard",
            "gq.v1.Loads/Create",
            "gq.v1.Loads/Validate",
            "gq.v1.Loads/Update",
            "gq.v1.Loads/Progress",
            "gq.v1.Loads/Append",
            "gq.v1.Loads/AdvanceStart",
            "gq.v1.Loads/PutRows",
            "gq.v1.Loads/PutGroupSettings",
            "gq.v1.Loads/Open",
            "gq.v1.Loads/Discard",
            "gq.v1.HalfMessages/Prepare",
            "gq.v1.HalfMessages/Commit",
            "gq.v1.HalfMessages/Rollback",
            "gq.v1.HalfMessages/PollChecks",
            "gq.v1.HalfMessages/Postpone",
            "gq.v1.HalfMessages/Recheck",
            "gq.v1.HalfMessages/List",
            "gq.v1.Schedules/List",
            "gq.v1.Schedules/Put",
            "gq.v1.Schedules/ListNamed",
            "gq.v1.Schedules/ReadNamed",
            "gq.v1.Schedules/Control",
            "gq.v1.Schedules/Delete",
            "gq.v1.Schedules/DeliverNow",
            "gq.v1.Schedules/CancelByKey",
            "gq.v1.Schedules/Cancel");

    private static final List<String> OPERATE = List.of(
            "gq.v1.Admin/TransferLeader",
            "gq.v1.Admin/BalanceLeaders",
            "gq.v1.Scaling/Drain",
            "gq.v1.Scaling/Undrain",
            "gq.v1.Scaling/RemoveBroker",
            "gq.v1.Scaling/Rebalance",
            "gq.v1.Scaling/CancelRebalance",
            "gq.v1.Diagnostics/Inspect",
            "gq.v1.Moves/Reassign",
            "gq.v1.Moves/MoveReplica",
            "gq.v1.Moves/SetReplicaCount",
            "gq.v1.Moves/Cancel",
            "gq.v1.Routes/Restore",
            "gq.v1.Admin/RecoverPartition",
            "gq.v1.Admin/VerifyPartition",
            "gq.v1.Admin/AdoptStore",
            "gq.v1.Admin/FinalizeUpgrade");

    private static final List<String> PEER = List.of(
            "gq.v1.Config/Apply",
            "gq.v1.Forwarding/Forward",
            "gq.v1.AmqpPeer/Link",
            "gq.v1.TransactionPeer/Enlist",
            "gq.v1.TransactionPeer/WriteMarker",
            "gq.v1.TransactionPeer/Resolve",
            "gq.v1.TransactionPeer/Confirm",
            "gq.v1.RoutePeer/Forward",
            "gq.v1.RoutePeer/Progress",
            "gq.v1.RoutePeer/Sample",
            "gq.v1.Peer/Probe",
            "gq.v1.Peer/Found",
            "gq.v1.Peer/Report",
            "gq.v1.Peer/CompareAges",
            "gq.v1.Peer/Heartbeat",
            "gq.v1.Peer/Mesh",
            "gq.v1.Peer/ProposeToController",
            "gq.v1.Peer/DismissReplica",
            "gq.v1.Peer/AdmitReplica",
            "gq.v1.Peer/HandOver",
            "gq.v1.Peer/AppendFirings",
            "gq.v1.Peer/CopySnapshot",
            "gq.v1.Peer/DescribeReplica",
            "gq.v1.Peer/TrustReplica",
            "gq.v1.Peer/RestartGroup",
            "gq.v1.Peer/VerifyReplica",
            "gq.v1.Peer/MarkTables",
            "gq.v1.Peer/AcceptFeatureLevel",
            "gq.v1.Peer/AppendBatch",
            "gq.v1.Peer/AppendLetters",
            "gq.v1.Peer/AcquirePermits",
            "gq.v1.Peer/ReadLetters",
            "gq.v1.Peer/ReadRedriveNotes",
            "gq.v1.Peer/TallyBatches",
            "gq.v1.Peer/SyncQueue");

    private static final Map<String, Access> ACCESS = table();

    private MethodTable() {}

    /**
     * Who may call the method, or its dry run.
     *
     * @param fullMethod service and method, e.g. {@code gq.v1.Broker/Produce}
     */
    public static Optional<Access> access(String fullMethod) {
        return Optional.ofNullable(ACCESS.get(DryRunNames.real(fullMethod)));
    }

    static Set<String> methods() {
        return ACCESS.keySet();
    }

    private static Map<String, Access> table() {
        Map<String, Access> table = new HashMap<>();
        PUBLIC.forEach(method -> table.put(method, Access.PUBLIC));
        CONNECT.forEach(method -> table.put(method, Access.CLIENT));
        OPERATE.forEach(method -> table.put(method, Access.OPERATOR));
        PEER.forEach(method -> table.put(method, Access.BROKER));
        return Map.copyOf(table);
    }
}
