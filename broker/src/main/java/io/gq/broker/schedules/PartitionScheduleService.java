package io.gq.broker.schedules;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.service.ConfirmedLeaders;
import io.gq.broker.service.DiskRoom;
import io.gq.broker.service.Router;
import io.gq.broker.service.TenantStorage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicName;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordKeys;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.TopicSpec;
import io.gq.core.time.Scheduler;
import io.gq.partition.leader.delay.DelayedDispatcher;
import io.gq.partition.leader.delay.SchedulePage;
import io.gq.partition.machine.PartitionStateMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/** Routes requests about delayed records and schedules to the partitions that this broker leads. */
final class PartitionScheduleService implements ScheduleService {

    private static final int RECORDS_MAX = 1_000;
    private static final Duration FIRING_POLL = Duration.ofMillis(20);
    private static final int FIRING_POLLS_MAX = 200;

    private final Router router;
    private final HostedPartitions hosted;
    private final DiskRoom room;
    private final TenantStorage tenants;
    private final Executor reads;
    private final Scheduler scheduler;

    /** @param reads may block on the disk */
    PartitionScheduleService(
            Router router,
            HostedPartitions hosted,
            DiskRoom room,
            TenantStorage tenants,
            Executor reads,
            Scheduler scheduler) {
        this.router = router;
        this.hosted = hosted;
        this.room = room;
        this.tenants = tenants;
        this.reads = reads;
        this.scheduler = scheduler;
    }

    @Override
    public CompletableFuture<Page> list(Principal principal, TopicSpec topic, Position after, int recordsMax) {
        checkPageSize(recordsMax);
        if (after.dueMs() < 0 || after.offset() < 0) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "after: " + after + " (expected: the last record of a page)");
        }
        List<HostedPartition> led = router.topic(topic).partitions().stream()
                .flatMap(partition -> hosted.find(partition.group()).stream())
                .filter(replica -> replica.leaderTerm() != PartitionStateMachine.NOT_LEADING)
                .toList();
        return ConfirmedLeaders.of(led, replica -> replica.delays().confirm())
                .thenApplyAsync(confirmed -> page(confirmed, new SchedulePage(after, recordsMax)), reads);
    }

    private static Page page(List<HostedPartition> led, SchedulePage page) {
        led.forEach(replica -> replica.delays().records().list(replica.name().partition(), page));
        return new Page(
                led.stream().map(replica -> replica.name().partition()).toList(),
                led.stream().mapToLong(HostedPartition::delayed).sum(),
                page.records(),
                page.hasMore());
    }

    @Override
    public CompletableFuture<Void> cancel(Principal principal, TopicSpec topic, int partition, long offset) {
        return leader(router.expected(principal, topic), partition).deliveries().cancel(offset);
    }

    @Override
    public CompletableFuture<Cancelled> cancelByKey(
            Principal principal, TopicSpec topic, int partition, ByteBuffer key, long fromOffset) {
        return leader(router.expected(principal, topic), partition).deliveries().cancelByKey(key, fromOffset);
    }

    @Override
    public CompletableFuture<Void> deliverNow(Principal principal, TopicSpec topic, int partition, long offset) {
        return writable(router.expected(principal, topic), partition)
                .deliveries()
                .deliverNow(offset);
    }

    @Override
    public CompletableFuture<Saved> put(
            Principal principal, TopicSpec topic, String name, int partition, ByteBuffer batch, boolean skipIfOpen) {
        int target = Router.partition(router.topic(topic), partition).partition();
        HostedPartition replica = writable(topic, NAMES_PARTITION);
        if (replica.view().config().compaction() != null) {
            RecordKeys.require(
                    RecordBatches.checkProduced(batch, Integer.MAX_VALUE),
                    replica.name().topic());
        }
        tenants.checkRoom(replica.name().topic());
        replica.delays().checkPut(name, target, batch.duplicate(), skipIfOpen); // for a dry run, which ends next
        return replica.deliveries().put(name, target, batch, skipIfOpen);
    }

    @Override
    public CompletableFuture<List<Listed>> named(Principal principal, TopicSpec topic, String fromName, int max) {
        checkPageSize(max);
        return leader(topic, NAMES_PARTITION).delays().named(fromName, max);
    }

    @Override
    public CompletableFuture<List<Stored>> stored(Principal principal, TopicSpec topic, String fromName) {
        return leader(topic, NAMES_PARTITION).delays().stored(fromName);
    }

    @Override
    public CompletableFuture<Listed> control(Principal principal, TopicSpec topic, String name, Control control) {
        TopicSpec meant = router.expected(principal, topic);
        if (control != Control.FIRE) {
            HostedPartition replica = leader(meant, NAMES_PARTITION);
            return replica.deliveries()
                    .control(name, control, expectation(principal, replica, name))
                    .thenApplyAsync(dueMs -> find(replica.deliveries(), name), reads);
        }
        HostedPartition replica = writable(meant, NAMES_PARTITION);
        tenants.checkRoom(replica.name().topic());
        return replica.deliveries()
                .control(name, control, expectation(principal, replica, name))
                .thenCompose(dueMs -> awaitFiring(replica.deliveries(), name, dueMs, FIRING_POLLS_MAX)
                        .exceptionally(failure -> {
                            // The firing is recorded, so the caller must not take this for a reason to retry.
                            throw new BrokerException(
                                    ErrorCode.OUTCOME_UNKNOWN,
                                    "The firing is recorded, but has not been confirmed yet. Check the schedule's last run.",
                                    failure);
                        }));
    }

    private CompletableFuture<Listed> awaitFiring(DelayedDispatcher deliveries, String name, long dueMs, int polls) {
        CompletableFuture<Void> paused = new CompletableFuture<>();
        var unused = scheduler.after(FIRING_POLL, () -> paused.complete(null));
        return paused.thenApplyAsync(none -> find(deliveries, name), reads).thenCompose(schedule -> {
            if (Math.max(schedule.status().lastFiredMs(), schedule.status().lastSkippedMs()) >= dueMs) {
                return CompletableFuture.completedFuture(schedule);
            }
            return polls > 0
                    ? awaitFiring(deliveries, name, dueMs, polls - 1)
                    : CompletableFuture.failedFuture(new BrokerException(ErrorCode.TIMEOUT, "The firing is late."));
        });
    }

    private static Listed find(DelayedDispatcher deliveries, String name) {
        return deliveries.records().named(name).orElseThrow(() -> DelayedDispatcher.unknownName(name));
    }

    private static void checkPageSize(int recordsMax) {
        if (recordsMax < 1 || recordsMax > RECORDS_MAX) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "records_max: " + recordsMax + " (expected: 1 to " + RECORDS_MAX + ")");
        }
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, TopicSpec topic, String name) {
        HostedPartition replica = leader(router.expected(principal, topic), NAMES_PARTITION);
        return replica.deliveries().delete(name, expectation(principal, replica, name));
    }

    private static LongConsumer expectation(Principal principal, HostedPartition replica, String name) {
        return offset -> principal.requireExpected(
                Identity.Kind.SCHEDULE.of(Identity.scheduleName(replica.name().topic(), name), offset));
    }

    private HostedPartition leader(TopicSpec topic, int partition) {
        HostedPartition replica = router.leader(topic, partition);
        if (TopicName.isInternal(replica.name().topic())) {
            throw new BrokerException(
                    ErrorCode.INVALID_TOPIC, "Topic " + replica.name().topic() + " is internal and has no schedules.");
        }
        return replica;
    }

    private HostedPartition writable(TopicSpec topic, int partition) {
        HostedPartition replica = leader(topic, partition);
        Optional<String> full = room.refusal(
                replica.name(),
                () -> Router.partition(router.topic(topic), partition).replicas());
        if (full.isPresent()) {
            throw new BrokerException(ErrorCode.DISK_FULL, full.get());
        }
        return replica;
    }
}
