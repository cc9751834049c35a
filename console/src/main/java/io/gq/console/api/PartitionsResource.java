package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.ClusterService;
import io.gq.core.service.LeaderDiagnosis;
import io.gq.core.service.Principal;
import io.gq.core.service.ReplicaState;
import io.gq.core.service.TierState;
import io.gq.core.service.TopicDescription;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import io.gq.gateway.cluster.Texts;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists partitions with the status of their replicas, and moves leaders. */
record PartitionsResource(Cluster cluster, Operations operations) {

    private record Partition(
            String topic,
            int partition,
            @Nullable Integer leader,
            int preferredLeader,
            long term,
            @Nullable Long startOffset,
            @Nullable Long endOffset,
            @Nullable Long bytes,
            @Nullable PartitionTier tier,
            boolean healthy,
            String diagnosis,
            List<Replica> replicas) {}

    private record PartitionTier(
            long localStartOffset,
            long uploadedEndOffset,
            long localBytes,
            long remoteBytes,
            long uploadLagBytes,
            TierState.@Nullable Hold hold,
            @Nullable String failure) {}

    private record Replica(
            int broker,
            String role,
            long term,
            @Nullable Long endOffset,
            @Nullable Long lag,
            long bytes,
            @Nullable String error) {}

    private record Transfer(@Nullable Integer broker) {}

    private record Move(String topic, int partition, int from, int to) {}

    private record Plan(List<Move> moves) {}

    private record Balance(boolean dryRun, @Nullable Plan approved) {}

    /** What the metadata says about a partition. */
    record Row(String topic, TopicDescription.Partition partition, Set<NodeId> alive, Set<NodeId> diskFull) {

        boolean underReplicated() {
            return !alive.containsAll(partition.replicas());
        }

        NodeId preferred() {
            return partition.replicas().get(0);
        }

        boolean misplaced() {
            return partition.leader() != null && !partition.leader().equals(preferred());
        }
    }

    void register(Routes routes) {
        routes.get("/partitions", this::list, "limit", "after", "q", "topic", "broker", "state");
        routes.change("POST", "/topics/{topic}/partitions/{partition}/leader", this::transfer);
        routes.change("POST", "/leaders/balance", this::balance);
    }

    /** The partitions of the topics, or of all topics if there are none, ordered by topic and number. */
    static Stream<Row> rows(Cluster cluster, Principal principal, List<String> topics) {
        ClusterService.Metadata metadata =
                cluster.local().cluster().metadata(principal, ClusterResource.LISTENER, topics);
        Failures.throwFirst(metadata.topics().stream()
                .map(ClusterService.TopicMetadata::error)
                .toList());
        Set<NodeId> alive = metadata.brokers().stream()
                .filter(BrokerDescription::alive)
                .map(BrokerDescription::node)
                .collect(Collectors.toSet());
        Set<NodeId> diskFull = metadata.brokers().stream()
                .filter(BrokerDescription::diskFull)
                .map(BrokerDescription::node)
                .collect(Collectors.toSet());
        return metadata.topics().stream()
                .sorted(Comparator.comparing(ClusterService.TopicMetadata::name))
                .flatMap(topic -> topic.topic().partitions().stream()
                        .map(partition -> new Row(topic.name(), partition, alive, diskFull)));
    }

    private CompletableFuture<?> list(Request request) {
        long broker = request.number("broker", -1, Integer.MAX_VALUE);
        Predicate<Row> state = switch (request.choice("state", "leaderless", "under_replicated", "not_preferred")) {
            case "leaderless" -> row -> row.partition().leader() == null;
            case "under_replicated" -> Row::underReplicated;
            case "not_preferred" -> Row::misplaced;
            default -> row -> true;
        };
        List<Row> matches = rows(
                        cluster,
                        request.principal(),
                        Stream.ofNullable(request.query("topic")).toList())
                .filter(state)
                .filter(row -> Page.contains(row.topic(), request.query("q", "")))
                .filter(row ->
                        broker < 0 || row.partition().replicas().stream().anyMatch(node -> node.value() == broker))
                .toList();
        Page<Row> page = Page.byPartition(
                request,
                matches,
                row -> new TopicPartition(row.topic(), row.partition().partition()));
        return Async.map(page.items(), row -> describe(request.principal(), row))
                .thenApply(found ->
                        page.withItems(found.stream().flatMap(Optional::stream).toList()));
    }

    /** Empty if the topic was deleted in the meantime. */
    private CompletableFuture<Optional<Partition>> describe(Principal principal, Row row) {
        return Async.attempt(() -> cluster.backend()
                        .operations()
                        .replicas(principal, row.topic(), row.partition().partition()))
                .thenApply(replicas -> Optional.of(view(row, replicas)))
                .exceptionally(failure -> {
                    Failures.tolerate(failure, ErrorCode.UNKNOWN_TOPIC);
                    return Optional.empty();
                });
    }

    private static Partition view(Row row, List<ReplicaState> states) {
        TopicDescription.Partition partition = row.partition();
        Integer leader = partition.leader() == null ? null : partition.leader().value();
        Predicate<ReplicaState> known = state -> state.error().isEmpty() && state.highWatermark() >= 0;
        Optional<ReplicaState> furthest =
                states.stream().filter(known).max(Comparator.comparingLong(ReplicaState::highWatermark));
        List<Replica> replicas = states.stream()
                .map(state -> new Replica(
                        state.node(),
                        state.role(),
                        state.term(),
                        known.test(state) ? state.highWatermark() : null,
                        known.test(state) ? furthest.orElseThrow().highWatermark() - state.highWatermark() : null,
                        state.bytes(),
                        Texts.orNull(state.error())))
                .toList();
        LeaderDiagnosis diagnosis = LeaderDiagnosis.of(
                row.topic(),
                new LeaderDiagnosis.Placement(
                        partition.partition(),
                        requireNonNullElse(leader, 0),
                        partition.replicas().stream().map(NodeId::value).toList()),
                states);
        return new Partition(
                row.topic(),
                partition.partition(),
                leader,
                row.preferred().value(),
                partition.leaderTerm(),
                furthest.map(ReplicaState::logStartOffset).orElse(null),
                furthest.map(ReplicaState::highWatermark).orElse(null),
                furthest.map(ReplicaState::totalBytes).orElse(null),
                // Only the leader knows why uploads fail.
                states.stream()
                        .filter(known)
                        .filter(state -> state.role().equals("LEADER"))
                        .findFirst()
                        .or(() -> furthest)
                        .map(PartitionsResource::tier)
                        .orElse(null),
                diagnosis.healthy(),
                diagnosis.sentence(),
                replicas);
    }

    private static @Nullable PartitionTier tier(ReplicaState state) {
        TierState tier = state.tier();
        return tier == null
                ? null
                : new PartitionTier(
                        tier.localStartOffset(),
                        tier.uploadedEndOffset(),
                        state.bytes(),
                        tier.remoteBytes(),
                        tier.uploadLagBytes(),
                        tier.hold(),
                        Texts.orNull(tier.failure()));
    }

    private CompletableFuture<?> transfer(Request request) {
        Integer broker = request.body(Transfer.class).broker();
        NodeId to = broker == null ? null : new NodeId((int) Inputs.range("broker", broker, 1, Integer.MAX_VALUE));
        return cluster.retry(() -> cluster.backend()
                .operations()
                .transferLeader(request.principal(), request.path("topic"), request.partition(), to));
    }

    private CompletableFuture<?> balance(Request request) {
        Principal principal = request.principal();
        cluster.backend().security().authorizer().check(principal, Operation.ALTER, Resource.CLUSTER);
        Balance body = request.body(Balance.class);
        Inputs.dryRunOrApproved(body.dryRun(), body.approved());
        List<Move> needed = rows(cluster, principal, List.of())
                .filter(row -> row.misplaced() && row.alive().contains(row.preferred()))
                .filter(row -> !row.diskFull().contains(row.preferred()))
                .map(row -> new Move(
                        row.topic(),
                        row.partition().partition(),
                        row.partition().leader().value(),
                        row.preferred().value()))
                .toList();
        if (body.approved() == null) {
            return completedFuture(new Plan(needed));
        }
        List<Move> moves = Inputs.required("approved.moves", body.approved().moves());
        if (!new HashSet<>(needed).containsAll(moves)) {
            throw Failures.conflict("Leaders have changed since the dry run. Request a new plan.");
        }
        return completedFuture(operations.start(
                principal,
                "balance",
                "leaders",
                moves.size(),
                progress -> Async.map(
                        moves,
                        move -> progress.cancelled()
                                ? completedFuture(null)
                                : cluster.backend()
                                        .operations()
                                        .transferLeader(
                                                principal, move.topic(), move.partition(), new NodeId(move.to()))
                                        .handle((done, failure) -> {
                                            progress.add(
                                                    failure == null ? 1 : 0,
                                                    failure == null ? null : Problem.of(failure));
                                            return move;
                                        }))));
    }
}
