package io.gq.broker.half;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.Router;
import io.gq.broker.service.TenantStorage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.topic.TopicConfig;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.TopicName;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordKeys;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.HalfMessageService;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicSpec;
import io.gq.core.time.Scheduler;
import io.gq.partition.leader.half.HalfMessageLeader;
import io.gq.partition.machine.PartitionStateMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Routes requests about half messages to the partitions that this broker leads. */
final class PartitionHalfMessageService implements HalfMessageService {

    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    /**
     * The broker around the service.
     *
     * @param produceBudget is charged for prepares until they are answered
     * @param reads may block on the disk
     */
    public record Environment(
            Router router,
            HostedPartitions hosted,
            Features features,
            Function<TopicImage, TopicConfig> configInForce,
            DiskRoom room,
            TenantStorage tenants,
            ByteBudget produceBudget,
            BooleanSupplier stopping,
            Scheduler scheduler,
            Executor reads) {}

    private final Environment env;

    PartitionHalfMessageService(Environment env) {
        this.env = env;
    }

    @Override
    public CompletableFuture<Long> prepare(Principal principal, Target target, CheckPolicy policy, ByteBuffer batch) {
        TopicImage topic = topic(target.topic());
        if (env.configInForce().apply(topic).durability() != TopicConfig.Durability.FSYNC) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "Topic '" + topic.name() + "' has durability=replicated, so a power loss could erase a prepared"
                            + " message after its local transaction has committed; use a topic with durability=fsync.");
        }
        HostedPartition replica = leader(target.topic(), target.partition());
        env.room().check(topic, target.partition());
        env.tenants().checkRoom(topic.name());
        int bytes = batch.remaining();
        if (!env.produceBudget().tryCharge(bytes)) {
            throw new BrokerException(ErrorCode.THROTTLED, "The broker's memory for produce requests is full.");
        }
        return call(replica, leader -> {
                    if (replica.view().config().compaction() != null) {
                        RecordKeys.require(RecordBatches.checkProduced(batch, Integer.MAX_VALUE), topic.name());
                    }
                    return leader.prepare(target.id(), policy, batch);
                })
                .whenComplete((offset, failure) -> {
                    env.produceBudget().release(bytes);
                    if (failure == null) {
                        replica.traffic().produced(bytes);
                    }
                })
                .copy(); // a caller that cancels must not skip the release
    }

    @Override
    public CompletableFuture<Long> commit(Principal principal, Target target) {
        HostedPartition replica = leader(env.router().expected(principal, target.topic()), target.partition());
        env.room().check(topic(target.topic()), target.partition());
        return call(replica, leader -> leader.commit(target.id()));
    }

    @Override
    public CompletableFuture<Void> rollback(Principal principal, Target target) {
        HostedPartition replica = leader(env.router().expected(principal, target.topic()), target.partition());
        return onReads(replica, () -> {
            // The rollback of an unknown id also appends a marker, and no prepare has paid for that.
            if (!replica.knows(target.id())) {
                env.tenants().checkReserve(replica.name().topic());
            }
            return replica.halfMessages().rollback(target.id());
        });
    }

    @Override
    public CompletableFuture<Void> postpone(Principal principal, Target target, int checks) {
        return call(leader(target.topic(), target.partition()), leader -> leader.postpone(target.id(), checks));
    }

    @Override
    public CompletableFuture<Void> recheck(Principal principal, Target target) {
        HostedPartition replica = leader(target.topic(), target.partition());
        return call(replica, leader -> leader.recheck(target.id()));
    }

    @Override
    public CompletableFuture<List<Undecided>> pollChecks(
            Principal principal, TopicSpec topic, String group, Duration waitMax) {
        HalfMessageId.checkGroup(group);
        if (waitMax.isNegative() || waitMax.compareTo(WAIT_MAX) > 0) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "wait_ms: " + waitMax.toMillis() + " (expected: 0 to " + WAIT_MAX.toMillis() + ")");
        }
        return new CheckPoll(() -> led(topic), group, env.scheduler(), env.reads()).start(waitMax);
    }

    @Override
    public CompletableFuture<Page> list(
            Principal principal, TopicSpec topic, int partition, Filter filter, long fromOffset) {
        HostedPartition replica = leader(topic, partition);
        return replica.halfMessages()
                .confirm()
                .thenCompose(leads -> call(
                        replica,
                        leader -> CompletableFuture.completedFuture(
                                leader.undecided().list(partition, filter, fromOffset))));
    }

    private <T> CompletableFuture<T> call(
            HostedPartition replica, Function<HalfMessageLeader, CompletableFuture<T>> request) {
        return onReads(replica, () -> request.apply(replica.halfMessages()));
    }

    private <T> CompletableFuture<T> onReads(HostedPartition replica, Supplier<CompletableFuture<T>> request) {
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(
                        started -> {
                            try {
                                return started.get();
                            } catch (RuntimeException e) {
                                throw replica.readFailure(e);
                            }
                        },
                        env.reads());
    }

    private List<HostedPartition> led(TopicSpec topic) {
        if (env.stopping().getAsBoolean()) {
            throw new BrokerException(ErrorCode.SHUTTING_DOWN, "The broker is shutting down.");
        }
        return topic(topic).partitions().stream()
                .flatMap(partition -> env.hosted().find(partition.group()).stream())
                .filter(replica -> replica.leaderTerm() != PartitionStateMachine.NOT_LEADING)
                .toList();
    }

    private HostedPartition leader(TopicSpec topic, int partition) {
        return env.router().leader(new TopicSpec(topic.id(), topic(topic).name()), partition);
    }

    private TopicImage topic(TopicSpec spec) {
        TopicImage topic = env.router().currentTopic(spec);
        if (!env.features().has(Feature.HALF_MESSAGES)) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Half messages need feature level 3; run gq-admin finalize-upgrade once every broker is upgraded.");
        }
        if (TopicName.isInternal(topic.name())) {
            throw new BrokerException(
                    ErrorCode.INVALID_TOPIC, "Topic " + topic.name() + " is internal and has no half messages.");
        }
        return topic;
    }
}
