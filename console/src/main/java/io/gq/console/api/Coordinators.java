package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.service.GroupService;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls the coordinators of consumer groups and transactions. */
final class Coordinators {

    record Listed(String name, int members, int topics) {}

    record Member(String id, String instance, String clientId, String host, List<String> topics, int partitions) {}

    /** A partition that is assigned to a member, has a committed offset, or both. */
    record Position(
            String topic,
            String topicId,
            int partition,
            @Nullable Long committed,
            @Nullable String member) {}

    record Group(String name, int epoch, int rebalancing, List<Member> members, List<Position> positions) {

        Identity identity() {
            return Identity.ofGroup(
                    name,
                    positions.stream()
                            .flatMap(at -> Stream.ofNullable(at.committed())
                                    .map(offset -> new Identity.GroupPosition(
                                            UUID.fromString(at.topicId()), at.partition(), offset))));
        }
    }

    /** An offset of -1 stands for none. */
    record Change(String topic, String topicId, Integer partition, Long from, Long to) {

        Change {
            Inputs.required("topic", topic);
            Inputs.required("topic_id", topicId);
            Inputs.required("partition", partition);
            Inputs.required("from", from);
            Inputs.range("to", Inputs.required("to", to), -1, Long.MAX_VALUE);
        }
    }

    /** The shards that a broker must cover. Brokers before 0.5.0 ignore them, and send null in their place. */
    record Shards(List<Integer> numbers) {}

    private record Reset(String group, List<Change> changes) {}

    private final Cluster cluster;
    private final Call<Shards, List<Listed>> list;
    private final Call<String, Group> describe;
    private final Call<String, Void> delete;
    private final Call<Reset, Void> reset;
    private final Set<String> resetting = ConcurrentHashMap.newKeySet();

    Coordinators(Cluster cluster) {
        this.cluster = cluster;
        list = cluster.defineRead(
                "groups.list",
                Shards.class,
                new TypeReference<>() {},
                (principal, shards) -> groups().list(principal, numbers(shards))
                        .thenApply(all -> all.stream()
                                .map(group -> new Listed(group.group(), group.members(), group.topics()))
                                .toList()));
        describe = cluster.defineRead(
                "groups.describe",
                String.class,
                new TypeReference<>() {},
                (principal, group) -> groups().describe(principal, group).thenApply(Coordinators::view));
        delete = cluster.defineWrite(
                "groups.delete",
                String.class,
                new TypeReference<>() {},
                (principal, group) -> groups().delete(principal, group));
        reset = cluster.defineWrite("groups.reset", Reset.class, new TypeReference<>() {}, this::localReset);
    }

    private GroupService groups() {
        return cluster.local().groups();
    }

    CompletableFuture<Page<Listed>> list(Request request) {
        return gather(request, list, Listed::name);
    }

    static List<Integer> numbers(@Nullable Shards shards) {
        return shards == null ? List.of() : shards.numbers();
    }

    /** Merges the lists of all coordinators into one page, which names the shards that it lacks. */
    <T> CompletableFuture<Page<T>> gather(Request request, Call<Shards, List<T>> call, Function<T, String> name) {
        Principal principal = request.principal();
        return topic(principal).thenCompose(topic -> {
            List<TopicDescription.Partition> shards =
                    topic.map(TopicDescription::partitions).orElse(List.of());
            Map<NodeId, List<Integer>> led = new HashMap<>();
            for (TopicDescription.Partition shard : shards) {
                if (shard.leader() != null) {
                    led.computeIfAbsent(shard.leader(), node -> new ArrayList<>())
                            .add(shard.partition());
                }
            }
            Map<String, T> items = new ConcurrentHashMap<>();
            return Async.map(
                            List.copyOf(led.entrySet()),
                            leader -> cluster.at(leader.getKey(), principal, call, new Shards(leader.getValue()))
                                    .handle((listed, failure) -> {
                                        if (failure != null) {
                                            if (!Failures.isOutage(failure)) {
                                                Failures.tolerate(failure, ErrorCode.UNSUPPORTED_VERSION);
                                            }
                                            return List.<Integer>of();
                                        }
                                        listed.forEach(item -> items.put(name.apply(item), item));
                                        return leader.getValue();
                                    }))
                    .thenApply(covered -> Page.byName(request, items.values(), name)
                            .withUnavailablePartitions(
                                    Page.missing(shards.size(), covered.stream().flatMap(List::stream))));
        });
    }

    /** Empty if the controller has confirmed that there has never been a group or transaction. */
    private CompletableFuture<Optional<TopicDescription>> topic(Principal principal) {
        Optional<TopicDescription> known = cluster.findTopic(principal, CoordinatorTopic.NAME);
        return known.isPresent()
                ? completedFuture(known)
                : cluster.requireConfirmedMetadata()
                        .thenApply(confirmed -> cluster.findTopic(principal, CoordinatorTopic.NAME));
    }

    CompletableFuture<Group> describe(Principal principal, String group) {
        return callExisting(principal, group, describe);
    }

    CompletableFuture<Void> delete(Principal principal, String group) {
        return callExisting(principal, group, delete);
    }

    /** Commits the changes if the group still has the offsets that they start from. */
    CompletableFuture<Void> reset(Principal principal, String group, List<Change> changes) {
        return call(principal, group, reset, new Reset(group, changes));
    }

    private <R> CompletableFuture<R> callExisting(Principal principal, String group, Call<String, R> call) {
        return topic(principal)
                .thenCompose(topic -> topic.isPresent()
                        ? call(principal, group, call, group)
                        : failedFuture(new BrokerException(
                                ErrorCode.UNKNOWN_GROUP, "Group " + Failures.quote(group) + " does not exist.")));
    }

    /** If the coordinators' topic is missing, the local service creates it and asks for a retry. */
    <Q, R> CompletableFuture<R> call(Principal principal, String key, Call<Q, R> call, Q argument) {
        return cluster.retry(() -> {
            NodeId node = cluster.findTopic(principal, CoordinatorTopic.NAME)
                    .map(topic -> Cluster.leader(
                            topic,
                            CoordinatorTopic.shardOf(key, topic.partitions().size())))
                    .orElse(cluster.self());
            return cluster.at(node, principal, call, argument);
        });
    }

    private CompletableFuture<Void> localReset(Principal principal, Reset request) {
        String group = request.group();
        if (!resetting.add(group)) {
            throw Failures.conflict("Another reset of this group is in progress.");
        }
        CompletableFuture<Void> done = Async.attempt(() -> groups().committed(principal, group))
                .exceptionally(failure -> {
                    Failures.tolerate(failure, ErrorCode.UNKNOWN_GROUP);
                    return List.of();
                })
                .thenCompose(
                        committed -> groups().commit(principal, group, "", 0, offsets(request.changes(), committed)))
                .thenAccept(Failures::throwFirst);
        // A copy, so that a cancellation cannot skip the cleanup.
        return done.whenComplete((none, failure) -> resetting.remove(group)).copy();
    }

    private static List<GroupService.Offset> offsets(List<Change> changes, List<GroupService.Offset> committed) {
        Map<String, GroupService.Offset> current = new HashMap<>();
        committed.forEach(offset -> current.put(offset.topic() + "/" + offset.partition(), offset));
        return changes.stream()
                .map(change -> {
                    GroupService.Offset before = current.get(change.topicId() + "/" + change.partition());
                    if (change.from() != (before == null ? -1 : before.offset())) {
                        throw Failures.conflict("The offset of " + change.topic() + "-" + change.partition()
                                + " has changed since the dry run. Request a new plan.");
                    }
                    return new GroupService.Offset(
                            new TopicId(UUID.fromString(change.topicId())),
                            change.topic(),
                            change.partition(),
                            change.to(),
                            before == null ? "" : before.metadata());
                })
                .toList();
    }

    private static Group view(GroupService.Description group) {
        Map<String, Position> positions = new HashMap<>();
        for (GroupService.Offset offset : group.offsets()) {
            positions.put(
                    offset.topic() + "/" + offset.partition(),
                    new Position(offset.name(), offset.topic().toString(), offset.partition(), offset.offset(), null));
        }
        List<Member> members = new ArrayList<>();
        for (GroupService.Member member : group.members()) {
            members.add(new Member(
                    member.id(),
                    member.instance(),
                    member.consumer().clientId(),
                    member.consumer().host(),
                    member.subscription().topics(),
                    member.partitions().size()));
            for (GroupService.MemberPartition owned : member.partitions()) {
                positions.compute(
                        owned.topic() + "/" + owned.partition(),
                        (key, before) -> new Position(
                                owned.name(),
                                owned.topic().toString(),
                                owned.partition(),
                                before == null ? null : before.committed(),
                                member.id()));
            }
        }
        return new Group(
                group.group(),
                group.epoch(),
                group.rebalancing(),
                members,
                positions.values().stream()
                        .sorted(Comparator.comparing(Position::topic).thenComparingInt(Position::partition))
                        .toList());
    }
}
