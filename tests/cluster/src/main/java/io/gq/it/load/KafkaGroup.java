package io.gq.it.load;

import io.gq.it.load.GroupOwnership.Holding;
import io.gq.testing.history.GroupStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.RetriableException;

/** A Kafka consumer group of two members, and observers of its committed offsets and of its partitions' owners. */
final class KafkaGroup implements AutoCloseable {

    private static final long OBSERVE_EVERY_NS = 300_000_000;

    private final KafkaWork work;
    private final String name;
    private final Admin admin;
    private final Map<TopicPartition, CommitLedger> ledgers = new HashMap<>();
    private final List<KafkaMember> members = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger ownershipChecks = new AtomicInteger();
    private volatile boolean stopping;

    KafkaGroup(KafkaWork work, GroupProtocol protocol) {
        this.work = work;
        name = "kafka-" + protocol.name().toLowerCase(Locale.ROOT);
        admin = Admin.create(work.config(Map.of("default.api.timeout.ms", KafkaConfig.REQUEST_TIMEOUT_MS)));
        for (int index = 0; index < work.partitions(); index++) {
            var partition = new io.gq.core.TopicPartition(work.topic(), index);
            ledgers.put(
                    new TopicPartition(work.topic(), index),
                    new CommitLedger(offset -> work.recorder()
                            .group(new GroupStep(name, "observer", partition, GroupStep.Kind.COMMITTED, offset))));
        }
        for (boolean restless : List.of(false, true)) {
            KafkaMember member = new KafkaMember(work, name, protocol, ledgers, restless);
            members.add(member);
            threads.add(work.spawn(member.name(), () -> member.run(() -> stopping)));
        }
        threads.add(work.spawn(name + "-observer", this::observe));
        threads.add(work.spawn(name + "-owners", this::observeOwners));
    }

    private void observe() {
        OffsetAndMetadata none = new OffsetAndMetadata(0);
        while (!stopping) {
            ledgers.values().forEach(CommitLedger::beforeFetch);
            resultOf(admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata())
                    .ifPresent(offsets -> ledgers.forEach((partition, ledger) ->
                            ledger.fetched(offsets.getOrDefault(partition, none).offset())));
            LockSupport.parkNanos(OBSERVE_EVERY_NS);
        }
    }

    private void observeOwners() {
        while (!stopping) {
            ownership().ifPresent(ownership -> {
                ownershipChecks.incrementAndGet();
                ownership.violations().forEach(violation -> work.errors().add(name + " is stable, but " + violation));
            });
            LockSupport.parkNanos(OBSERVE_EVERY_NS);
        }
    }

    /** Returns empty unless the group is stable with exactly our members, none of which changed while the coordinator described it. */
    @SuppressWarnings("ReferenceEquality") // an equal value could hide that a partition was revoked and assigned again
    private Optional<GroupOwnership> ownership() {
        List<Holding> before = members.stream().map(KafkaMember::holding).toList();
        Set<String> ids = before.stream().map(Holding::member).collect(Collectors.toSet());
        return resultOf(admin.describeConsumerGroups(List.of(name))
                        .describedGroups()
                        .get(name))
                .filter(group -> group.groupState() == GroupState.STABLE)
                .filter(group -> IntStream.range(0, members.size())
                        .allMatch(i -> members.get(i).holding() == before.get(i)))
                .map(group -> group.members().stream()
                        .collect(Collectors.toMap(
                                MemberDescription::consumerId,
                                member ->
                                        KafkaMember.indexes(member.assignment().topicPartitions()))))
                .filter(assigned -> assigned.keySet().equals(ids))
                .map(assigned -> new GroupOwnership(work.partitions(), assigned, before));
    }

    /** Waits until every partition has exactly one owner that reads it. All partitions must still be growing. */
    void awaitOwners(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            List<String> shortcomings =
                    ownership().map(GroupOwnership::shortcomings).orElse(List.of("it is not stable with both members"));
            if (shortcomings.isEmpty()) {
                return;
            }
            if (System.nanoTime() - deadline > 0) {
                work.errors()
                        .add(name + " has not settled after " + timeout.toSeconds() + " s: "
                                + String.join("; ", shortcomings));
                return;
            }
            LockSupport.parkNanos(OBSERVE_EVERY_NS);
        }
    }

    /** Stops causing rebalances. */
    void settle() {
        members.forEach(KafkaMember::settle);
    }

    void awaitEnd(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!ledgers.keySet().stream().allMatch(this::committedToEnd)) {
            if (System.nanoTime() - deadline > 0) {
                work.errors().add(name + " has not committed the last record after " + timeout.toSeconds() + " s");
                return;
            }
            LockSupport.parkNanos(OBSERVE_EVERY_NS);
        }
    }

    private boolean committedToEnd(TopicPartition partition) {
        return resultOf(admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition))
                .filter(end -> end.offset() == ledgers.get(partition).committed())
                .isPresent();
    }

    private <T> Optional<T> resultOf(KafkaFuture<T> call) {
        try {
            return Optional.of(call.toCompletionStage().toCompletableFuture().join());
        } catch (CompletionException e) {
            // The group does not exist until its first member has joined.
            if (!(e.getCause() instanceof RetriableException || e.getCause() instanceof GroupIdNotFoundException)) {
                work.errors().add("observer of " + name + ": " + e.getCause());
            }
            return Optional.empty();
        }
    }

    String summary() {
        long committed =
                ledgers.values().stream().mapToLong(CommitLedger::committed).sum();
        int assignments = members.stream().mapToInt(KafkaMember::assignments).sum();
        return name + " committed " + committed + " records over " + assignments + " assignments, with "
                + ownershipChecks + " checks of its owners";
    }

    @Override
    public void close() {
        stopping = true;
        threads.forEach(KafkaWork::join);
        admin.close(Duration.ZERO);
    }
}
