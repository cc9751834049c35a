package io.gq.kafka.group;

import static io.gq.kafka.group.GroupFields.bytes;
import static io.gq.kafka.group.GroupFields.groupId;
import static io.gq.kafka.group.GroupFields.orEmpty;
import static io.gq.kafka.group.GroupFields.orNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.service.ClassicGroupService;
import io.gq.core.service.ClassicGroupService.Join;
import io.gq.core.service.ClassicGroupService.Membership;
import io.gq.core.service.GroupService;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * JoinGroup, SyncGroup, Heartbeat and LeaveGroup. A waiting call is not cancelled when its connection closes: a Kafka member stays until its
 * session expires, whereas a cancellation would evict it within seconds.
 */
record ClassicGroupHandlers(ClassicGroupService groups) {

    private static final int MEMBER_ID_REQUIRED_VERSION = 4;
    private static final int NULLABLE_PROTOCOL_VERSION = 7;
    private static final int SKIP_ASSIGNMENT_VERSION = 9;
    private static final int BATCHED_LEAVE_VERSION = 3;

    CompletableFuture<JoinGroupResponseData> join(RequestContext context, JoinGroupRequestData request) {
        return Futures.attempt(() -> join(context, parse(context, request)))
                .exceptionally(failure -> notJoined(context, request.memberId(), GroupErrors.ofJoin(failure)));
    }

    private CompletableFuture<JoinGroupResponseData> join(RequestContext context, Join join) {
        if (context.version() >= MEMBER_ID_REQUIRED_VERSION
                && join.member().isEmpty()
                && join.instance().isEmpty()) {
            return completedFuture(
                    notJoined(context, groups.reserveMemberId(context.principal(), join), Errors.MEMBER_ID_REQUIRED));
        }
        return whileConnected(context, groups.join(context.principal(), join))
                .thenApply(joined -> joined(context, joined));
    }

    private static Join parse(RequestContext context, JoinGroupRequestData request) {
        String group = groupId(request.groupId());
        Duration session = Duration.ofMillis(request.sessionTimeoutMs());
        if (session.compareTo(GroupService.SESSION_MIN) < 0 || session.compareTo(GroupService.SESSION_MAX) > 0) {
            throw Errors.INVALID_SESSION_TIMEOUT.exception();
        }
        if (request.protocolType().isEmpty() || request.protocols().isEmpty()) {
            throw Errors.INCONSISTENT_GROUP_PROTOCOL.exception();
        }
        return new Join(
                group,
                request.memberId(),
                orEmpty(request.groupInstanceId()),
                GroupFields.consumer(context, null),
                session,
                request.rebalanceTimeoutMs() > 0 ? Duration.ofMillis(request.rebalanceTimeoutMs()) : session,
                request.protocolType(),
                request.protocols().stream()
                        .map(protocol ->
                                new ClassicGroupService.Protocol(protocol.name(), ByteBuffer.wrap(protocol.metadata())))
                        .toList());
    }

    private static JoinGroupResponseData joined(RequestContext context, ClassicGroupService.Joined joined) {
        JoinGroupResponseData response = new JoinGroupResponseData()
                .setMemberId(joined.member())
                .setGenerationId(joined.generation())
                .setProtocolType(joined.type())
                .setProtocolName(joined.protocol())
                .setLeader(joined.leader())
                .setMembers(joined.members().stream()
                        .map(member -> new JoinGroupResponseMember()
                                .setMemberId(member.member())
                                .setGroupInstanceId(orNull(member.instance()))
                                .setMetadata(bytes(member.metadata())))
                        .toList());
        if (joined.formerId().isEmpty()
                || !joined.assigned()
                || !joined.leader().equals(joined.member())) {
            return response;
        }
        // A restarted static leader must not compute an assignment. Older clients skip that only if another id leads.
        return context.version() >= SKIP_ASSIGNMENT_VERSION
                ? response.setSkipAssignment(true)
                : response.setLeader(joined.formerId()).setMembers(List.of());
    }

    private static JoinGroupResponseData notJoined(RequestContext context, String member, Errors error) {
        return new JoinGroupResponseData()
                .setErrorCode(error.code())
                .setMemberId(member)
                .setProtocolName(context.version() >= NULLABLE_PROTOCOL_VERSION ? null : "");
    }

    CompletableFuture<SyncGroupResponseData> sync(RequestContext context, SyncGroupRequestData request) {
        Membership member = new Membership(
                groupId(request.groupId()),
                request.memberId(),
                orEmpty(request.groupInstanceId()),
                request.generationId());
        Map<String, ByteBuffer> assignments = new HashMap<>();
        request.assignments().forEach(one -> assignments.put(one.memberId(), ByteBuffer.wrap(one.assignment())));
        return whileConnected(
                        context,
                        groups.sync(
                                context.principal(),
                                member,
                                orEmpty(request.protocolType()),
                                orEmpty(request.protocolName()),
                                assignments))
                .thenApply(assignment -> new SyncGroupResponseData()
                        .setProtocolType(request.protocolType())
                        .setProtocolName(request.protocolName())
                        .setAssignment(bytes(assignment)));
    }

    CompletableFuture<HeartbeatResponseData> heartbeat(RequestContext context, HeartbeatRequestData request) {
        Membership member = new Membership(
                groupId(request.groupId()),
                request.memberId(),
                orEmpty(request.groupInstanceId()),
                request.generationId());
        return groups.heartbeat(context.principal(), member).thenApply(done -> new HeartbeatResponseData());
    }

    CompletableFuture<LeaveGroupResponseData> leave(RequestContext context, LeaveGroupRequestData request) {
        String group = groupId(request.groupId());
        if (context.version() < BATCHED_LEAVE_VERSION) {
            return groups.leave(context.principal(), group, request.memberId(), "")
                    .thenApply(done -> new LeaveGroupResponseData());
        }
        return Futures.each(
                        request.members(),
                        member -> groups.leave(
                                        context.principal(),
                                        group,
                                        member.memberId(),
                                        orEmpty(member.groupInstanceId()))
                                .thenApply(done -> left(member, Errors.NONE)),
                        (member, failure) -> left(member, memberError(failure)))
                .thenApply(members -> new LeaveGroupResponseData().setMembers(members));
    }

    /** Any other failure concerns the entire request, and clients retry it only if it is reported there. */
    private static Errors memberError(Throwable failure) {
        Errors error = KafkaErrors.ofCoordinator(failure);
        if (error != Errors.UNKNOWN_MEMBER_ID && error != Errors.FENCED_INSTANCE_ID) {
            throw error.exception();
        }
        return error;
    }

    private static MemberResponse left(MemberIdentity member, Errors error) {
        return new MemberResponse()
                .setMemberId(member.memberId())
                .setGroupInstanceId(member.groupInstanceId())
                .setErrorCode(error.code());
    }

    /** Stops waiting for a call without cancelling it, so that a rebalance does not delay a shutdown. */
    private static <T> CompletableFuture<T> whileConnected(RequestContext context, CompletableFuture<T> call) {
        CompletableFuture<T> response = call.copy();
        CompletableFuture<?> unused =
                context.abandoned().thenRun(() -> response.completeExceptionally(Errors.NOT_COORDINATOR.exception()));
        return response;
    }
}
