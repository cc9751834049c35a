package io.gq.coordinator;

import com.google.protobuf.ByteString;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ClassicGroupService.Join;
import io.gq.core.service.ClassicGroupService.Joined;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.AssignGeneration;
import io.gq.proto.v1.ClassicGeneration;
import io.gq.proto.v1.ClassicMember;
import io.gq.proto.v1.ClassicProtocol;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.proto.v1.GroupMember;
import io.gq.proto.v1.MemberAssignment;
import io.gq.proto.v1.PutMember;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Answers the members of classic groups: {@link JoinRounds} lets them join, here the assignment of their leader is handed on. Safe for use by many
 * threads.
 */
final class ClassicGroups {

    private final GroupMachine machine;
    private final ShardWriter writer;
    private final Sessions sessions;
    private final Scheduler scheduler;
    private final MemberIds ids;
    private final JoinRounds rounds;
    private final Map<String, Set<Sync>> waiting = new ConcurrentHashMap<>();
    private final Map<String, Awaited> awaited = new ConcurrentHashMap<>();
    private final Map<String, Long> assignedMs = new ConcurrentHashMap<>();
    private volatile boolean leading;

    /** A generation whose leader has not assigned yet. */
    private record Awaited(int generation, Scheduler.Cancellable timer) {}

    private record Sync(Membership caller, CompletableFuture<ByteBuffer> answer) {}

    ClassicGroups(
            GroupMachine machine, ShardWriter writer, Sessions sessions, Scheduler scheduler, RandomGenerator random) {
        this.machine = machine;
        this.writer = writer;
        this.sessions = sessions;
        this.scheduler = scheduler;
        this.ids = new MemberIds(random);
        this.rounds = new JoinRounds(machine, writer, sessions, scheduler, this::answerSyncs);
    }

    void lead() {
        leading = true;
        rounds.lead();
    }

    void refuse(BrokerException why) {
        leading = false;
        rounds.refuse(why);
        assignedMs.clear();
        awaited.keySet().forEach(group -> await(group, null));
        waiting.values().forEach(syncs -> syncs.forEach(sync -> sync.answer().completeExceptionally(why)));
    }

    /** The group has changed. */
    void look(String group) {
        rounds.look(group);
        answerSyncs(group);
        Group now = machine.group(group).orElse(null);
        if (now == null || !now.generation().getAssigned()) {
            assignedMs.remove(group);
        } else {
            assignedMs.putIfAbsent(group, machine.timeMs());
        }
        boolean assigning = leading
                && now != null
                && now.classic()
                && !now.stale()
                && !now.generation().getAssigned();
        await(group, assigning ? now : null);
    }

    /**
     * A leader that does not assign in the time it has to rebalance is removed, so that another one may.
     *
     * @param group null: there is nothing to wait for
     */
    private void await(String name, @Nullable Group group) {
        awaited.compute(name, (key, before) -> {
            if (before != null
                    && group != null
                    && before.generation() == group.generation().getNumber()) {
                return before;
            }
            if (before != null) {
                before.timer().cancel();
            }
            return group == null
                    ? null
                    : new Awaited(
                            group.generation().getNumber(),
                            scheduler.after(assignmentMax(group), () -> removeLeader(group)));
        });
    }

    private static Duration assignmentMax(Group group) {
        GroupMember leader = group.members().get(group.generation().getLeader());
        return Duration.ofMillis(leader == null ? 0 : JoinRounds.rebalanceMs(leader));
    }

    private void removeLeader(Group group) {
        await(group.name(), null);
        CompletableFuture<?> unused = writer.remove(
                        group.name(), group.generation().getLeader(), "did not assign in time")
                .whenComplete((applied, failure) -> look(group.name()));
    }

    void leave(String group, String member) {
        rounds.leave(group, member);
    }

    CompletableFuture<Void> leave(String name, String member, String instance) {
        Group group = machine.group(name).orElse(null);
        GroupMember holder = group == null ? null : group.holder(instance);
        if (!instance.isEmpty()
                && (holder == null || !(member.isEmpty() || holder.getMemberId().equals(member)))) {
            throw Refusals.gone(group, name, member, instance).asException();
        }
        String id = holder == null ? member : holder.getMemberId();
        boolean reserved = ids.release(name, id);
        rounds.leave(name, id);
        if (!reserved && (group == null || !group.members().containsKey(id))) {
            throw Refusals.unknownMember(name, id).asException();
        }
        // A reserved id may be part of a generation that is being written.
        return writer.remove(name, id, "left").thenAccept(applied -> {});
    }

    boolean isJoining(String group) {
        return rounds.open(group);
    }

    /** The log time of the group's assignment, or of this leader's election if that was later. */
    long assignedMs(String group) {
        return assignedMs.getOrDefault(group, machine.timeMs());
    }

    String reserveId(Join join) {
        Group group = machine.group(join.group()).orElse(null);
        check(join, group);
        if (group != null) {
            Protocols.check(join.group(), member(join), group.members().values());
        }
        return ids.reserve(join);
    }

    private static void check(Join join, @Nullable Group group) {
        Checks.join(join);
        if (group != null && !group.members().isEmpty() && !group.classic()) {
            throw Refusals.otherKind(group).asException();
        }
    }

    CompletableFuture<Joined> join(Join join) {
        Group group = machine.group(join.group()).orElse(null);
        check(join, group);
        // An evicted cooperative consumer must learn that it lost its partitions before it claims them in a join.
        if (!join.member().isEmpty()
                && (group == null || !group.members().containsKey(join.member()))
                && !ids.isReserved(join.group(), join.member())) {
            throw Refusals.gone(group, join.group(), join.member(), join.instance())
                    .asException();
        }
        GroupMember holder = group == null ? null : group.holder(join.instance());
        CompletableFuture<Joined> answer = new CompletableFuture<>();
        CompletableFuture<?> unused = answer.thenRun(() -> ids.release(join.group(), join.member()));
        if (holder == null || holder.getMemberId().equals(join.member())) {
            rounds.join(new JoinRound.Call(join.group(), member(join), "", answer));
        } else if (join.member().isEmpty()) {
            GroupMember member = member(join);
            List<GroupMember> others = new ArrayList<>(group.members().values());
            others.remove(holder);
            Protocols.check(join.group(), member, others); // who would be refused drives nobody out
            takePlace(holder, new JoinRound.Call(join.group(), member, holder.getMemberId(), answer));
        } else {
            throw Refusals.fenced(join.group(), join.instance()).asException();
        }
        return answer;
    }

    /** A static member has started anew. What it wants differently is a matter of the next round. */
    private void takePlace(GroupMember holder, JoinRound.Call call) {
        GroupMember member =
                call.member().toBuilder().setClassic(holder.getClassic()).build();
        CompletableFuture<?> unused = writer.write(CoordinatorCommand.newBuilder()
                        .setPutMember(
                                PutMember.newBuilder().setGroup(call.group()).setMember(member)))
                .thenAccept(applied -> {
                    applied.orThrow();
                    rounds.join(call);
                })
                .exceptionally(failure -> {
                    call.answer().completeExceptionally(failure);
                    return null;
                });
    }

    private GroupMember member(Join join) {
        ClassicMember.Builder classic = ClassicMember.newBuilder()
                .setProtocolType(join.type())
                .setRebalanceTimeoutMs(
                        (int) Math.min(Integer.MAX_VALUE, join.rebalance().toMillis()));
        join.protocols()
                .forEach(protocol -> classic.addProtocols(ClassicProtocol.newBuilder()
                        .setName(protocol.name())
                        .setMetadata(ByteString.copyFrom(protocol.metadata().duplicate()))));
        return GroupMember.newBuilder()
                .setMemberId(join.member().isEmpty() ? ids.generate(join) : join.member())
                .setInstanceId(join.instance())
                .setClientId(join.consumer().clientId())
                .setHost(join.consumer().host())
                .setRack(join.consumer().rack())
                .setSessionTimeoutMs((int) join.session().toMillis())
                .setClassic(classic)
                .build();
    }

    CompletableFuture<ByteBuffer> sync(Membership caller, Map<String, ByteBuffer> assignments) {
        Protocols.checkSize(
                caller.group(),
                "assignments",
                assignments.values().stream().mapToLong(ByteBuffer::remaining).sum());
        GroupMember member = member(caller);
        Sync sync = new Sync(caller, new CompletableFuture<>());
        sessions.during(sync.answer(), caller.group(), member);
        waiting.compute(caller.group(), (group, syncs) -> {
            Set<Sync> all = syncs == null ? ConcurrentHashMap.newKeySet() : syncs;
            all.add(sync);
            return all;
        });
        CompletableFuture<?> unused = sync.answer()
                .whenComplete((assignment, failure) -> waiting.computeIfPresent(caller.group(), (group, syncs) -> {
                    syncs.remove(sync);
                    return syncs.isEmpty() ? null : syncs;
                }));
        answer(sync);
        if (!sync.answer().isDone() && generation(caller.group()).getLeader().equals(caller.member())) {
            assign(sync, assignments);
        }
        return sync.answer();
    }

    void requireProtocol(Membership caller, String type, String protocol) {
        // Read first, so that a generation that begins meanwhile is reported as such and not as a fatal mismatch.
        String actual = generation(caller.group()).getProtocol();
        String actualType = member(caller).getClassic().getProtocolType();
        if (!(type.isEmpty() || type.equals(actualType)) || !(protocol.isEmpty() || protocol.equals(actual))) {
            throw new BrokerException(
                    ErrorCode.PROTOCOL_MISMATCH,
                    "Group '" + caller.group() + "' uses protocol " + actual + " of type " + actualType + ".");
        }
    }

    private void assign(Sync sync, Map<String, ByteBuffer> assignments) {
        Membership leader = sync.caller();
        AssignGeneration.Builder assign =
                AssignGeneration.newBuilder().setGroup(leader.group()).setGeneration(leader.generation());
        assignments.forEach((member, assignment) -> assign.addAssignments(MemberAssignment.newBuilder()
                .setMemberId(member)
                .setAssignment(ByteString.copyFrom(assignment.duplicate()))));
        CompletableFuture<?> unused = writer.write(
                        CoordinatorCommand.newBuilder().setAssignGeneration(assign))
                .thenAccept(Applied::orThrow)
                .exceptionally(failure -> {
                    sync.answer().completeExceptionally(failure);
                    return null;
                });
    }

    private void answerSyncs(String group) {
        waiting.getOrDefault(group, Set.of()).forEach(this::answer);
    }

    private void answer(Sync sync) {
        try {
            GroupMember member = member(sync.caller());
            requireSettled(sync.caller().group());
            if (generation(sync.caller().group()).getAssigned()) {
                sync.answer().complete(member.getClassic().getAssignment().asReadOnlyByteBuffer());
            }
        } catch (BrokerException e) {
            sync.answer().completeExceptionally(e);
        }
    }

    void heartbeat(Membership caller) {
        GroupMember unused = heard(caller);
        requireSettled(caller.group());
    }

    private void requireSettled(String group) {
        if (rounds.open(group)) {
            throw Refusals.rebalancing(group).asException();
        }
    }

    /** The member is there now. */
    GroupMember heard(Membership caller) {
        GroupMember member = member(caller);
        sessions.heard(caller.group(), member);
        return member;
    }

    /** @throws BrokerException if it is no member of the present generation */
    private GroupMember member(Membership caller) {
        Group group = machine.group(caller.group()).orElse(null);
        GroupMember member = group == null ? null : group.members().get(caller.member());
        if (group == null || member == null) {
            throw Refusals.gone(group, caller.group(), caller.member(), caller.instance())
                    .asException();
        }
        if (!group.classic()) {
            throw Refusals.otherKind(group).asException();
        }
        if (group.generation().getNumber() != caller.generation()) {
            throw Refusals.staleGeneration(caller.group(), caller.generation()).asException();
        }
        return member;
    }

    private ClassicGeneration generation(String group) {
        return machine.group(group).map(Group::generation).orElse(ClassicGeneration.getDefaultInstance());
    }
}
