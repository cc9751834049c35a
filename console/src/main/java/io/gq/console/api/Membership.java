package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupService.Offset;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a REST consumer in its group. A consumer commits everything that it has read before each heartbeat, so it never holds a
 * partition back, and only the coordinator has any state about it.
 */
final class Membership {

    /** @param from the committed offset at which the consumer started to read, or 0 */
    record Progress(String topic, UUID topicId, int partition, long from, long to) {}

    /** @param epoch of the assignment under which the consumer read; 0 if it has none */
    record Member(String group, String id, int epoch, List<Progress> progress) {}

    /** @param added whether the partition is newer than the group's subscription, and is therefore read from its start */
    record Owned(
            String topic,
            UUID topicId,
            int partition,
            @Nullable Long committed,
            boolean added) {}

    /** @param committed whether all of the member's progress was committed */
    record Assignment(int epoch, boolean committed, List<Owned> partitions) {}

    private record Sync(Member member, List<String> topics, int sessionMs) {}

    private final Cluster cluster;
    private final Coordinators coordinators;
    private final Call<Sync, Assignment> sync;
    private final Call<Member, Boolean> leave;

    Membership(Cluster cluster, Coordinators coordinators) {
        this.cluster = cluster;
        this.coordinators = coordinators;
        sync = cluster.defineWrite("groups.sync", Sync.class, new TypeReference<>() {}, this::localSync);
        leave = cluster.defineWrite("groups.leave", Member.class, new TypeReference<>() {}, this::localLeave);
    }

    /** Commits the member's progress, joins the group if necessary, and returns what the member reads next. */
    CompletableFuture<Assignment> sync(Principal principal, Member member, List<String> topics, int sessionMs) {
        return coordinators.call(principal, member.group(), sync, new Sync(member, topics, sessionMs));
    }

    /** Returns whether the member's progress was committed. */
    CompletableFuture<Boolean> leave(Principal principal, Member member) {
        return coordinators.call(principal, member.group(), leave, member);
    }

    private GroupService groups() {
        return cluster.local().groups();
    }

    private CompletableFuture<Assignment> localSync(Principal principal, Sync request) {
        Member member = request.member();
        return commit(principal, member)
                .thenCompose(committed -> heartbeat(principal, request, member.epoch())
                        .exceptionallyCompose(failure -> {
                            Failures.tolerate(failure, ErrorCode.UNKNOWN_MEMBER);
                            return heartbeat(principal, request, 0);
                        })
                        .thenCompose(assigned -> groups().committed(principal, member.group())
                                .thenApply(offsets ->
                                        new Assignment(assigned.epoch(), committed, owned(assigned, offsets)))));
    }

    private CompletableFuture<Boolean> localLeave(Principal principal, Member member) {
        return commit(principal, member)
                .thenCompose(committed -> Async.attempt(() -> groups().leave(principal, member.group(), member.id()))
                        .handle((done, failure) -> {
                            if (failure != null) {
                                tolerateRejection(failure);
                            }
                            return committed;
                        }));
    }

    private CompletableFuture<GroupService.Assignment> heartbeat(Principal principal, Sync request, int epoch) {
        return Async.attempt(() -> groups().heartbeat(
                        principal,
                        new GroupService.Heartbeat(
                                request.member().group(),
                                request.member().id(),
                                "",
                                epoch,
                                Optional.of(new GroupService.Subscription(request.topics(), "", "")),
                                new GroupService.Consumer(
                                        "rest", principal.origin().address(), ""),
                                List.of(),
                                List.of(),
                                Duration.ofMillis(request.sessionMs()),
                                Duration.ZERO)));
    }

    private CompletableFuture<Boolean> commit(Principal principal, Member member) {
        if (member.progress().isEmpty()) {
            return completedFuture(true);
        }
        List<Offset> offsets = member.progress().stream()
                .map(read -> new Offset(new TopicId(read.topicId()), read.topic(), read.partition(), read.to(), "")
                        .withFloor(read.from()))
                .toList();
        return Async.attempt(() -> groups().commit(principal, member.group(), member.id(), member.epoch(), offsets))
                .handle((rejections, failure) -> {
                    List<? extends Throwable> failures = failure == null
                            ? rejections.stream().filter(Objects::nonNull).toList()
                            : List.of(failure);
                    failures.forEach(Membership::tolerateRejection);
                    return failures.isEmpty();
                });
    }

    /** If the member has lost a partition, or the cluster its commits, the records are delivered again from the committed offset. */
    private static void tolerateRejection(Throwable failure) {
        ErrorCode code = Failures.cause(failure).code();
        if (code != ErrorCode.UNKNOWN_MEMBER
                && code != ErrorCode.MEMBER_FENCED
                && code != ErrorCode.OFFSET_OUT_OF_RANGE
                && code.kind() != ErrorCode.Kind.NOT_FOUND) {
            throw Failures.cause(failure);
        }
    }

    private static List<Owned> owned(GroupService.Assignment assignment, List<Offset> offsets) {
        Map<String, Long> committed = offsets.stream()
                .collect(Collectors.toMap(offset -> offset.topic() + "/" + offset.partition(), Offset::offset));
        return assignment.partitions().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new Owned(
                                topic.name(),
                                topic.topic().value(),
                                partition,
                                committed.get(topic.topic() + "/" + partition),
                                partition >= topic.firstPartitions())))
                .toList();
    }
}
