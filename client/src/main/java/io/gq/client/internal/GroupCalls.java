package io.gq.client.internal;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.time.Scheduler.Cancellable;
import io.gq.proto.v1.CommitGroupOffsetsRequest;
import io.gq.proto.v1.CommitGroupOffsetsResponse;
import io.gq.proto.v1.CommittedGroupOffsetsRequest;
import io.gq.proto.v1.CommittedGroupOffsetsResponse;
import io.gq.proto.v1.DeleteGroupRequest;
import io.gq.proto.v1.DeleteGroupResponse;
import io.gq.proto.v1.DescribeGroupRequest;
import io.gq.proto.v1.DescribeGroupResponse;
import io.gq.proto.v1.GroupHeartbeatRequest;
import io.gq.proto.v1.GroupHeartbeatResponse;
import io.gq.proto.v1.GroupsGrpc;
import io.gq.proto.v1.LeaveGroupRequest;
import io.gq.proto.v1.LeaveGroupResponse;
import io.gq.proto.v1.ListGroupsRequest;
import io.gq.proto.v1.ListGroupsResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Calls about one consumer group, made to whoever coordinates it: the leader of its shard, which the metadata tell like that of any partition. Each
 * call bears being made twice. Safe for use by many threads.
 */
public final class GroupCalls {

    private static final PartitionView NONE = new PartitionView(0, 0, List.of());

    private final ClientRuntime runtime;
    private final String group;

    public GroupCalls(ClientRuntime runtime, String group) {
        this.runtime = runtime;
        this.group = group;
    }

    /** @param attempt the longest one broker is waited for: this call waits there for news. Cancelling the result breaks it off */
    public CompletableFuture<GroupHeartbeatResponse> heartbeat(
            GroupHeartbeatRequest request, Duration timeout, Duration attempt) {
        return call(GroupsGrpc.getHeartbeatMethod(), request, timeout, attempt);
    }

    public CompletableFuture<LeaveGroupResponse> leave(LeaveGroupRequest request, Duration timeout) {
        return call(GroupsGrpc.getLeaveMethod(), request, timeout);
    }

    public CompletableFuture<CommitGroupOffsetsResponse> commit(CommitGroupOffsetsRequest request, Duration timeout) {
        return call(GroupsGrpc.getCommitMethod(), request, timeout);
    }

    public CompletableFuture<CommittedGroupOffsetsResponse> committed(Duration timeout) {
        return call(
                GroupsGrpc.getCommittedMethod(),
                CommittedGroupOffsetsRequest.newBuilder().setGroup(group).build(),
                timeout);
    }

    public CompletableFuture<DescribeGroupResponse> describe(Duration timeout) {
        return call(
                GroupsGrpc.getDescribeMethod(),
                DescribeGroupRequest.newBuilder().setGroup(group).build(),
                timeout);
    }

    public CompletableFuture<DeleteGroupResponse> delete(Duration timeout) {
        return call(
                GroupsGrpc.getDeleteMethod(),
                DeleteGroupRequest.newBuilder().setGroup(group).build(),
                timeout);
    }

    /** The groups that one broker coordinates. */
    public static CompletableFuture<ListGroupsResponse> list(
            ClientRuntime runtime, BrokerAddress broker, Duration timeout) {
        return runtime.connections()
                .to(broker)
                .thenCompose(connection -> Calls.unary(
                        connection.channel(),
                        GroupsGrpc.getListMethod(),
                        ListGroupsRequest.getDefaultInstance(),
                        timeout));
    }

    private <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return call(method, request, timeout, runtime.config().requestTimeout());
    }

    /** Repeats the call while its failures may pass. Completes on the client's loop, or fails with {@link GqException}. */
    private <Q, R> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, Duration timeout, Duration attempt) {
        Attempts<Q, R> attempts = new Attempts<>(method, request, timeout, attempt);
        runtime.loop().execute(attempts::next);
        return attempts.result;
    }

    private Optional<BrokerAddress> coordinator() {
        ClusterView view = runtime.metadata().view();
        TopicView topic = view.topics().get(CoordinatorTopic.NAME);
        runtime.metadata().track(CoordinatorTopic.NAME);
        if (topic == null) {
            runtime.metadata().requestRefresh();
            List<BrokerAddress> any = runtime.metadata().anyBroker().candidates(); // it makes the topic
            return Optional.of(any.get(0));
        }
        return shard().flatMap(known -> view.address(known.leader()));
    }

    private Optional<PartitionView> shard() {
        ClusterView view = runtime.metadata().view();
        TopicView topic = view.topics().get(CoordinatorTopic.NAME);
        return topic == null
                ? Optional.empty()
                : view.partition(new TopicPartition(
                        CoordinatorTopic.NAME,
                        CoordinatorTopic.shardOf(group, topic.partitions().size())));
    }

    /** All on the client's loop. */
    private final class Attempts<Q, R> {

        private final MethodDescriptor<Q, R> method;
        private final Q request;
        private final Duration attempt;
        private final long deadline;
        private final Backoff backoff = runtime.newBackoff();
        private final CompletableFuture<R> result = new CompletableFuture<>();
        private final Runnable news = this::look;
        private @Nullable CompletableFuture<R> underWay;
        private @Nullable Cancellable waiting;
        private Optional<PartitionView> tried = Optional.empty();

        Attempts(MethodDescriptor<Q, R> method, Q request, Duration timeout, Duration attempt) {
            this.method = method;
            this.request = request;
            this.attempt = attempt;
            this.deadline = now() + timeout.toNanos();
            Futures.whenDone(result, (value, failure) -> {
                if (result.isCancelled()) {
                    runtime.loop().execute(this::breakOff);
                }
            });
        }

        private void breakOff() {
            CompletableFuture<R> call = underWay;
            if (call != null) {
                call.cancel(false);
            }
        }

        void next() {
            if (result.isDone()) {
                return;
            }
            tried = shard();
            BrokerAddress address = coordinator().orElse(null);
            if (address == null) {
                failed(new GqException(ErrorCode.LEADER_NOT_AVAILABLE, "group " + group + " has no known coordinator"));
                return;
            }
            Futures.whenDone(
                    runtime.connections().to(address),
                    (connection, failure) -> runtime.loop().execute(() -> {
                        if (connection != null) {
                            send(connection);
                        } else if (failure != null) {
                            failed(Errors.fromCall("connect to " + address, failure));
                        }
                    }));
        }

        private void send(BrokerConnection connection) {
            if (result.isDone()) {
                return;
            }
            long left = Math.max(1_000_000, Math.min(deadline - now(), attempt.toNanos()));
            CompletableFuture<R> call = Calls.unary(connection.channel(), method, request, Duration.ofNanos(left));
            underWay = call;
            Futures.whenDone(
                    call,
                    (answer, failure) -> runtime.loop().execute(() -> {
                        if (failure == null) {
                            result.complete(answer);
                        } else if (!call.isCancelled()) {
                            failed(Errors.fromCall(
                                    method.getBareMethodName() + " at " + connection.address(), failure));
                        }
                    }));
        }

        private void failed(GqException reason) {
            boolean passes =
                    reason.retriable() || reason.outcomeUnknown() || reason.code() == ErrorCode.BROKER_UNAVAILABLE;
            long wait = Math.max(backoff.nextNanos(), reason.retryAfter().toNanos());
            if (!passes || deadline - now() <= wait) {
                result.completeExceptionally(passes ? reason.atDeadline() : reason);
                return;
            }
            runtime.metadata().requestRefresh();
            waiting = runtime.loop().after(Duration.ofNanos(wait), this::again);
            runtime.metadata().listen(news);
        }

        /** Metadata changed: a new coordinator need not wait for the next try. */
        private void look() {
            PartitionView now = shard().orElse(NONE);
            boolean same = tried.filter(then -> then.leader() == now.leader() && then.term() == now.term())
                    .isPresent();
            if (now.leader() != 0 && !same) {
                backoff.reset();
                again();
            }
        }

        private void again() {
            Cancellable timer = waiting;
            waiting = null;
            runtime.metadata().unlisten(news);
            if (timer != null) {
                timer.cancel();
                next();
            }
        }

        private long now() {
            return runtime.outside().nanoTime().getAsLong();
        }
    }
}
