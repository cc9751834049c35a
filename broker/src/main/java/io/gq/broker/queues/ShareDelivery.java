package io.gq.broker.queues;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.broker.service.Router;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Settlement;
import io.gq.core.service.QueueService;
import io.gq.core.service.ShareGroupService.Acknowledgement;
import io.gq.core.service.ShareGroupService.Acquired;
import io.gq.core.service.ShareGroupService.Fetch;
import io.gq.core.service.ShareGroupService.Member;
import io.gq.core.service.ShareGroupService.Partition;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.state.queue.Lease;
import io.gq.partition.state.queue.OffsetRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Delivers records to share consumers from the partitions that this broker leads. A member is a queue worker and a record lock is a lease.
 * Kafka's acknowledgements carry no lease token, so it is looked up by the worker's name. Thread-safe.
 */
public final class ShareDelivery {

    /** Reports a moved partition promptly, without making the client spin until its metadata catches up. */
    private static final Duration FAILURE_WAIT_MAX = Duration.ofMillis(100);

    private static final Duration IMMEDIATELY = Duration.ofMillis(1);

    private final LeaderQueueService.Environment env;
    private final LedQueues queues;
    private final WorkerRegistry workers;

    ShareDelivery(LeaderQueueService.Environment env, LedQueues queues, WorkerRegistry workers) {
        this.env = env;
        this.queues = queues;
        this.workers = workers;
    }

    public CompletableFuture<Acquired> acquire(Fetch fetch) {
        LeaseRequest request = new LeaseRequest(
                fetch.member().id(),
                0,
                Math.min(fetch.recordsMax(), QueueChecks.RECORDS_MAX),
                fetch.bytesMax(),
                Set.of(),
                Set.of(),
                false);
        QueueChecks.lease(request);
        List<LedQueue> served = new ArrayList<>();
        Map<Partition, BrokerException> failures = new HashMap<>();
        for (Partition partition : fetch.partitions()) {
            try {
                served.add(serving(fetch.member().group(), partition));
            } catch (BrokerException e) {
                failures.put(partition, e);
            }
        }
        Duration wait = failures.isEmpty() || fetch.waitMax().compareTo(FAILURE_WAIT_MAX) < 0
                ? fetch.waitMax()
                : FAILURE_WAIT_MAX;
        CompletableFuture<Acquired> response = new CompletableFuture<>();
        if (served.isEmpty()) {
            env.scheduler().after(wait, () -> response.complete(new Acquired(Map.of(), failures)));
            return response;
        }
        LeaseCall call = new LeaseCall(
                request,
                () -> candidates(served),
                queues.nextTurn(served.get(0).queue().id()),
                env.metrics());
        CompletableFuture<QueueService.Lease> leasing = call.start(env.scheduler(), wait);
        served.stream()
                .map(led -> led.queue().id())
                .distinct()
                .forEach(id -> call.onDone(workers.polling(id, request)));
        CompletableFuture<?> unused = leasing.whenComplete((lease, failure) -> {
            // The call fails if all partitions have moved, which the member's next fetch reports for each.
            if (failure != null || lease.records().isEmpty()) {
                call.forEachUnreadable((leader, cause) -> failures.put(partitionOf(leader, served), cause));
                response.complete(new Acquired(Map.of(), failures));
            } else if (!response.complete(
                    new Acquired(Map.of(partitionOf(call.grantor(), served), lease.records()), failures))) {
                LeaseCall.release(call.grantor(), lease.records());
            }
        });
        unused = response.whenComplete((acquired, failure) -> leasing.cancel(false));
        return response;
    }

    public Duration lockDuration(String group, Set<Partition> partitions) {
        ClusterImage image = env.images().image();
        return partitions.stream()
                .map(Partition::topic)
                .distinct()
                .flatMap(id -> image.topic(id).flatMap(topic -> ShareQueues.find(topic, group)).stream())
                .map(queue -> queue.policy().lease())
                .min(Comparator.naturalOrder())
                .orElseGet(() -> image.groupSettings(group).lockDuration());
    }

    public CompletableFuture<Void> acknowledge(
            Member member, Partition partition, List<Acknowledgement> acknowledgements) {
        QueueLeader leader = serving(member.group(), partition).leader();
        List<Settlement> settlements = settlements(partition.index(), acknowledgements, leader.leasesOf(member.id()));
        boolean allHeld = settlements.stream()
                        .mapToLong(range -> range.to() - range.from())
                        .sum()
                == acknowledgements.stream()
                        .mapToLong(range -> range.to() - range.from())
                        .sum();
        return settle(leader, settlements)
                .thenCompose(rejected -> {
                    boolean applied = rejected.stream().allMatch(List::isEmpty);
                    return allHeld || !applied
                            ? completedFuture(applied)
                            : leader.hasSettled(member.id(), notHeld(partition.index(), acknowledgements, settlements));
                })
                .thenAccept(settled -> {
                    if (!settled) {
                        throw new BrokerException(
                                ErrorCode.LEASE_LOST,
                                "The member does not hold some of the records. They were already acknowledged, or their locks expired.");
                    }
                });
    }

    /** Returns the parts of the acknowledgements that the settlements leave out. Both are in offset order. */
    private static List<Settlement> notHeld(
            int partition, List<Acknowledgement> acknowledgements, List<Settlement> held) {
        List<Settlement> rest = new ArrayList<>();
        int next = 0;
        for (Acknowledgement acknowledgement : acknowledgements) {
            long from = acknowledgement.from();
            while (from < acknowledgement.to()) {
                Settlement skipped =
                        next < held.size() && held.get(next).from() < acknowledgement.to() ? held.get(next++) : null;
                long to = skipped == null ? acknowledgement.to() : skipped.from();
                if (from < to) {
                    rest.add(new Settlement(kind(acknowledgement.type()), partition, from, to, 0, Duration.ZERO, ""));
                }
                from = skipped == null ? to : skipped.to();
            }
        }
        return rest;
    }

    /**
     * A consumer may close because a record made it fail. Releasing its records would redeliver that one forever, and charging each an
     * attempt would dead-letter its neighbours. Expiring the leases lets the queue isolate it instead.
     */
    public CompletableFuture<Void> abandon(Member member) {
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (ClusterImage.PlacedQueue placed : ShareQueues.findAll(env.images().image(), member.group())) {
            for (LedQueue led : queues.serving(placed.queue().id())) {
                calls.add(settle(
                        led.leader(),
                        led.leader().leasesOf(member.id()).stream()
                                .map(lease -> new Settlement(
                                        Settlement.Kind.EXTEND,
                                        led.partition(),
                                        lease.from(),
                                        lease.to(),
                                        lease.token(),
                                        IMMEDIATELY,
                                        ""))
                                .toList()));
            }
        }
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new));
    }

    private static CompletableFuture<List<List<OffsetRange>>> settle(QueueLeader leader, List<Settlement> settlements) {
        return settlements.isEmpty() ? completedFuture(List.of()) : leader.settle(settlements);
    }

    /** Intersects the acknowledgements with the leases. Both are in offset order. */
    private static List<Settlement> settlements(
            int partition, List<Acknowledgement> acknowledgements, List<Lease> leases) {
        List<Settlement> settlements = new ArrayList<>();
        int nextAcknowledgement = 0;
        int nextLease = 0;
        while (nextAcknowledgement < acknowledgements.size() && nextLease < leases.size()) {
            Acknowledgement acknowledgement = acknowledgements.get(nextAcknowledgement);
            Lease lease = leases.get(nextLease);
            long from = Math.max(acknowledgement.from(), lease.from());
            long to = Math.min(acknowledgement.to(), lease.to());
            if (from < to) {
                settlements.add(new Settlement(
                        kind(acknowledgement.type()),
                        partition,
                        from,
                        to,
                        lease.token(),
                        Duration.ZERO,
                        cause(acknowledgement.type())));
            }
            if (acknowledgement.to() <= lease.to()) {
                nextAcknowledgement++;
            } else {
                nextLease++;
            }
        }
        return settlements;
    }

    private static Settlement.Kind kind(Acknowledgement.Type type) {
        return switch (type) {
            case ACCEPT -> Settlement.Kind.ACKNOWLEDGE;
            // A queue's own RELEASE counts no attempt, so a poison record would loop.
            case RELEASE -> Settlement.Kind.RETRY;
            case REJECT -> Settlement.Kind.REJECT;
            case RENEW -> Settlement.Kind.EXTEND;
        };
    }

    private static String cause(Acknowledgement.Type type) {
        return switch (type) {
            case RELEASE -> "released by the share consumer";
            case REJECT -> "rejected by the share consumer";
            case ACCEPT, RENEW -> "";
        };
    }

    private static List<LeaseCall.Candidate> candidates(List<LedQueue> served) {
        return served.stream()
                .filter(LedQueue::serving)
                .map(led -> new LeaseCall.Candidate(
                        led.leader(), led.queue().policy().lease()))
                .toList();
    }

    private static Partition partitionOf(QueueLeader leader, List<LedQueue> served) {
        LedQueue led = served.stream()
                .filter(one -> one.leader().equals(leader))
                .findFirst()
                .orElseThrow();
        return new Partition(led.topic().id(), led.partition());
    }

    private LedQueue serving(String group, Partition partition) {
        TopicImage topic = env.images()
                .ready()
                .topic(partition.topic())
                .orElseThrow(() -> env.images()
                        .missing(ErrorCode.UNKNOWN_TOPIC_ID, "No topic has the id " + partition.topic() + "."));
        int index = Router.partition(topic, partition.index()).partition();
        QueueImage queue = ShareQueues.find(topic, group)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.NOT_READY,
                        "Share group '" + group + "' has not been assigned topic '" + topic.name() + "' yet."));
        return queues.serving(queue, index);
    }
}
