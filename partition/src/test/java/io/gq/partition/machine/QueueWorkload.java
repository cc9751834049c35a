package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.copies;
import static io.gq.partition.machine.DirectQueue.range;
import static io.gq.partition.machine.DirectQueue.settledFrom;
import static io.gq.partition.machine.DirectQueue.settlement;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.QueueId;
import io.gq.core.backup.PauseGate;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordHeader;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.core.replication.StateMachine;
import io.gq.core.service.ByteBudget;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.queue.Credit;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.queue.Lease;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.testing.ManualClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Workers of a queue beside the clients of a log. They forget records, are too slow, fail, and ask leaders that were replaced. */
final class QueueWorkload extends PartitionWorkload {

    static final QueueId QUEUE = new QueueId(new UUID(5, 5));
    static final QueuePolicy POLICY = QueuePolicy.DEFAULT
            .withAttempts(Duration.ofSeconds(2), 3)
            .withBackoff(Duration.ofMillis(20), Duration.ofMillis(200), List.of());
    static final QueuePolicy BY_KEY = POLICY.withOrder(true, false);
    static final QueuePolicy BY_KEY_AND_PRIORITY = POLICY.withOrder(true, true).withHold(Duration.ofSeconds(5));
    private static final int KEYS = 25;

    private final QueuePolicy policy;
    /** The keys of what is committed. */
    private final NavigableMap<Long, String> keys = new TreeMap<>();

    private long keysEnd;

    /** The salted token of index 1. No simulation has so many entries. */
    private static final long SALTED_MIN = 1 << 20;

    private final FeatureLevels levels;
    private int acts;
    private boolean streaming;

    private final ManualClock clock = new ManualClock();
    private final Map<Integer, Replica> replicas = new HashMap<>();
    private final List<Held> held = new ArrayList<>();
    /** By the lease under which it was acknowledged. */
    private final Map<Long, Long> acknowledged = new HashMap<>();
    /** Nobody was told whether they are settled. */
    private final Set<Long> unsure = new HashSet<>();

    private final Set<Long> buried = new HashSet<>();
    private int redelivered;
    private int leasedOnAppend;
    private int disclaimed;
    private long streams = 1_000;
    /** Offset and token of every delivery. */
    private final Set<List<Long>> deliveries = new HashSet<>();

    /** Streams that broke, whose workers have yet to tell a leader. */
    private final List<Stream> brokenStreams = new ArrayList<>();

    private boolean deliveredAtLevel2;
    private AssertionError broken;

    /** A worker said that it is done, and was not answered yet. */
    private final List<OffsetRange> acknowledging = new ArrayList<>();

    private record Held(long token, OffsetRange offsets) {}

    private static final class Replica {
        final PartitionStateMachine machine;
        final ReplicatedGroup group;
        final PartitionAppender appender;
        long term = PartitionStateMachine.NOT_LEADING;
        QueueLeader queue;
        Stream stream;

        Replica(PartitionStateMachine machine, ReplicatedGroup group, PartitionAppender appender) {
            this.appender = appender;
            this.machine = machine;
            this.group = group;
        }
    }

    /** A worker's standing credit at one leader. Once the stream is broken, deliveries are lost on their way. */
    private final class Stream implements Credit {
        final long call = streams++;
        final Replica replica;
        final Runnable remove;
        int credit = 4;
        long reserved = -1;
        long stableAtDraft;
        long lastToken;
        boolean lost;

        Stream(Replica replica) {
            this.replica = replica;
            this.remove = replica.queue.onAvailable(() -> {}, this);
        }

        @Override
        public LeaseRequest reserve() {
            if (credit == 0 || reserved >= 0) {
                return null;
            }
            stableAtDraft = replica.machine.lastStableOffset();
            return new LeaseRequest("stream-" + call, call, credit, 500, Set.of(), Set.of(), false);
        }

        @Override
        public void drafted(long records) {
            checked(() -> assertThat(records).as("drafted against the credit").isBetween(0L, (long) credit));
            reserved = records;
        }

        @Override
        public void completed(List<Leased> leased, Throwable failure) {
            long records =
                    leased.stream().mapToLong(one -> one.to() - one.from()).sum();
            checked(() ->
                    assertThat(records).as("leased against the reservation").isLessThanOrEqualTo(reserved));
            reserved = -1;
            credit -= (int) records;
            for (Leased one : lost ? List.<Leased>of() : leased) {
                checked(() -> assertThat(one.token()).as("tokens of a stream").isGreaterThanOrEqualTo(lastToken));
                lastToken = one.token();
                leasedOnAppend += one.to() > stableAtDraft ? 1 : 0;
                checked(() -> given(replica, one));
            }
        }

        void breakOff() {
            lost = true;
            remove.run();
            brokenStreams.add(this);
        }
    }

    /** Adds workers with standing credit, and lets producers wait for the queue, so that appends can lease their records. */
    QueueWorkload streaming() {
        streaming = true;
        return this;
    }

    private boolean isCaughtUp() {
        return replicas.values().stream()
                .anyMatch(replica -> replica.stream != null
                        && replica.machine
                                .queues()
                                .read(QUEUE, queue -> queue.head().next() >= replica.machine.logEndOffset())
                                .orElse(false));
    }

    int leasedOnAppend() {
        return leasedOnAppend;
    }

    /** How often a broken stream left leases behind that its worker then released. */
    int disclaimed() {
        return disclaimed;
    }

    QueueWorkload(QueuePolicy policy, FeatureLevels levels) {
        super(
                policy.jobs()
                        ? new ConfigBuilder(CONFIG).deduplicationMs(3_600_000).build()
                        : CONFIG);
        this.levels = levels;
        this.policy = policy;
    }

    int acknowledgedByWorkers() {
        return acknowledged.size();
    }

    int redelivered() {
        return redelivered;
    }

    /** Whether the queue had delivered records at level 2 and was upgraded afterwards. */
    boolean migrated() {
        return deliveredAtLevel2 && replicas.values().stream().allMatch(replica -> replica.machine.upgraded());
    }

    int buried() {
        return buried.size();
    }

    @Override
    public void opened(int replica, StateMachine machine, ReplicatedGroup group) {
        super.opened(replica, machine, group);
        replicas.put(replica, new Replica(partition(machine), group, appender(replica)));
        partition(machine).observe(() -> levels.at(acts));
    }

    @Override
    public void crashed(int replica) {
        super.crashed(replica);
        Replica gone = replicas.remove(replica);
        if (gone != null && gone.stream != null) {
            gone.stream.breakOff();
        }
    }

    @Override
    ByteBuffer records(int records, long timestampMs, long producerId, int baseSequence) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 256);
        for (int i = 0; i < records; i++) {
            long number = timestampMs + baseSequence + i;
            ByteBuffer key = number % KEYS == 0 ? null : bytes("key-" + number % KEYS);
            List<RecordHeader> headers = new ArrayList<>(headers((int) (number % 8), number));
            if (policy.jobs()) {
                long batch = producerId == RecordBatch.NO_PRODUCER_ID ? timestampMs : baseSequence;
                headers.add(new RecordHeader(BrokerHeaders.ID, bytes(producerId + "/" + batch + "/" + i)));
            }
            builder.append(timestampMs, key, bytes("v"), headers);
        }
        if (producerId != RecordBatch.NO_PRODUCER_ID) {
            builder.producer(producerId, (short) 0, baseSequence);
        }
        return builder.build();
    }

    private static List<RecordHeader> headers(int kind, long number) {
        return switch (kind) {
            case 0, 1 -> List.of(new RecordHeader(BrokerHeaders.PRIORITY, bytes(Long.toString(number % 10))));
            case 2 -> List.of(new RecordHeader(BrokerHeaders.TIME_TO_LIVE, bytes("1000")));
            case 3 -> List.of(new RecordHeader(BrokerHeaders.ATTEMPTS_MAX, bytes("1")));
            default -> List.of();
        };
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads on what is committed. */
    private void learnKeys(PartitionStateMachine machine) {
        keysEnd = Math.max(keysEnd, machine.logStartOffset());
        while (keysEnd < machine.highWatermark()) {
            for (RecordBatch batch :
                    RecordBatches.in(machine.read(keysEnd, 1_000).batches())) {
                for (Record record : batch.records()) {
                    if (record.key() != null) {
                        keys.put(
                                record.offset(),
                                StandardCharsets.UTF_8.decode(record.key()).toString());
                    }
                }
                keysEnd = batch.nextOffset();
            }
        }
    }

    /** Everything before it with its key is done with. */
    private void checkTurn(Replica replica, long offset) {
        learnKeys(replica.machine);
        String key = keys.get(offset);
        if (key == null || !policy.byKey()) {
            return;
        }
        Set<Long> dead = new HashSet<>(buried);
        replica.queue.letters().uncopied(0, Integer.MAX_VALUE).forEach(letter -> dead.add(letter.offset()));
        keys.subMap(replica.machine.logStartOffset(), offset).forEach((earlier, itsKey) -> {
            if (itsKey.equals(key)) {
                assertThat(acknowledged.containsKey(earlier)
                                || unsure.contains(earlier)
                                || dead.contains(earlier)
                                || acknowledging.stream()
                                        .anyMatch(range -> range.from() <= earlier && earlier < range.to()))
                        .as("%s: %d was given out before %d was done with", key, offset, earlier)
                        .isTrue();
            }
        });
    }

    @Override
    public void act(RandomGenerator random) {
        acts++;
        if (!streaming || isCaughtUp()) {
            super.act(random);
        }
        tellWhatBroke();
        clock.advance(Duration.ofMillis(random.nextInt(streaming ? 15 : 30)));
        for (Replica replica : List.copyOf(replicas.values())) {
            long term = replica.machine.leaderTerm();
            if (term != replica.term) {
                if (replica.queue != null) {
                    replica.queue.close();
                }
                if (replica.stream != null) {
                    replica.stream.breakOff();
                    replica.stream = null;
                }
                replica.term = term;
                replica.queue = term == PartitionStateMachine.NOT_LEADING
                        ? null
                        : new QueueLeader(
                                QUEUE,
                                0,
                                1,
                                replica.machine,
                                replica.group,
                                replica.appender,
                                policy,
                                new QueueLeader.Outside(
                                        clock,
                                        () -> clock.millis() * 1_000_000,
                                        random,
                                        Runnable::run,
                                        () -> OptionalLong.of(clock.millis()),
                                        new PauseGate(),
                                        new ByteBudget(Long.MAX_VALUE)));
            }
            for (int i = 0; replica.queue != null && i < 4; i++) {
                work(replica, random);
            }
        }
    }

    private void work(Replica replica, RandomGenerator random) {
        QueueLeader queue = replica.queue;
        if (!queue.opened()) {
            var unused = queue.open(0, 1).exceptionally(failure -> null);
            return;
        }
        if (streaming && random.nextInt(3) == 0) {
            stream(replica, random);
        }
        switch (random.nextInt(6)) {
            case 0 -> queue.tick();
            case 1, 2 -> {
                var unused = queue.lease(new LeaseRequest(
                                "worker-" + random.nextInt(3),
                                1 + random.nextInt(500),
                                1 + random.nextInt(6),
                                500,
                                Set.of(),
                                Set.of(),
                                false))
                        .whenComplete((leased, failure) -> checked(() -> {
                            if (leased != null) {
                                leased.forEach(one -> given(replica, one));
                            }
                        }));
            }
            case 3, 4 -> {
                if (!held.isEmpty()) {
                    settle(queue, held.remove(random.nextInt(held.size())), random);
                } else if (random.nextInt(20) == 0) { // rarely, because its entry keeps leases out of appends
                    Settlement unreceived =
                            settlement(Settlement.Kind.UNRECEIVED, new OffsetRange(0, 1), 1 + random.nextInt(500), "");
                    var unused = queue.settle(List.of(unreceived)).exceptionally(failure -> List.of());
                }
            }
            default -> {
                List<Long> dead = queue.letters().uncopied(0, 3).stream()
                        .map(letter -> letter.offset())
                        .toList();
                if (!dead.isEmpty()) {
                    buried.addAll(dead);
                    var unused = queue.letters().copied(copies(dead)).exceptionally(failure -> null);
                }
            }
        }
    }

    private void stream(Replica replica, RandomGenerator random) {
        if (replica.stream == null) {
            replica.stream = new Stream(replica);
        } else if (random.nextInt(100) == 0) { // rarely, because the release keeps leases out of appends
            replica.stream.breakOff();
            replica.stream = null;
        } else {
            replica.stream.credit = Math.max(replica.stream.credit, random.nextInt(30));
            if (replica.queue.available()) {
                var unused = replica.queue.lease(replica.stream).exceptionally(failure -> null);
            }
        }
        if (!brokenStreams.isEmpty() && brokenStreams.get(0).reserved < 0) {
            disclaim(replica, brokenStreams.remove(0));
        } else {
            Collections.rotate(brokenStreams, 1);
        }
    }

    private void disclaim(Replica replica, Stream stream) {
        Supplier<List<Lease>> unreceived = () -> replica.queue == null
                ? List.of()
                : replica.queue.leasesOf("stream-" + stream.call).stream()
                        .filter(lease -> lease.token() > stream.lastToken)
                        .toList();
        List<Lease> before = unreceived.get();
        Settlement settlement =
                settlement(Settlement.Kind.UNRECEIVED_AFTER, OffsetRange.of(stream.lastToken), stream.call, "");
        var unused = replica.queue.settle(List.of(settlement)).whenComplete((rejected, failure) -> {
            if (failure != null) {
                brokenStreams.add(stream);
            } else if (!before.isEmpty()) {
                disclaimed++;
                checked(() -> assertThat(unreceived.get())
                        .as("leases of a broken stream")
                        .doesNotContainAnyElementsOf(before));
            }
        });
    }

    /** A future would keep to itself what is thrown in its callback. */
    private void checked(Runnable callback) {
        try {
            callback.run();
        } catch (AssertionError e) {
            broken = broken == null ? e : broken;
        }
    }

    private void tellWhatBroke() {
        if (broken != null) {
            throw broken;
        }
    }

    private void given(Replica replica, Leased leased) {
        for (long offset = leased.from(); offset < leased.to(); offset++) {
            assertThat(acknowledged).as("given out after its acknowledgement").doesNotContainKey(offset);
            long at = offset;
            assertThat(offset).as("delivered before its commit").isLessThan(replica.machine.lastStableOffset());
            assertThat(deliveries.add(List.of(offset, leased.token())))
                    .as("offset %d leased twice by one entry", offset)
                    .isTrue();
            assertThat(replica.machine.applied().index())
                    .as("the applied index")
                    .isGreaterThanOrEqualTo(leased.token() < SALTED_MIN ? leased.token() : leased.token() / SALTED_MIN);
            // The same entry or a later one may have ended the lease already.
            replica.machine
                    .queues()
                    .read(QUEUE, queue -> queue.lease(at))
                    .ifPresent(lease -> assertThat(lease.token())
                            .as("the lease of offset %d", at)
                            .isGreaterThanOrEqualTo(leased.token()));
            checkTurn(replica, offset);
            redelivered += leased.attempts() > 0 ? 1 : 0;
        }
        RecordBatch first = RecordBatches.in(leased.batches()).iterator().next();
        if (first.baseOffset() >= replica.machine.logStartOffset()) {
            ByteBuffer stored = replica.machine.read(first.baseOffset(), 1).batches();
            assertThat(leased.batches().slice(leased.batches().position(), first.sizeInBytes()))
                    .as("the delivered batch")
                    .isEqualTo(stored.slice(stored.position(), first.sizeInBytes()));
        }
        deliveredAtLevel2 |= !replica.machine.upgraded();
        held.add(new Held(leased.token(), range(leased)));
    }

    private void settle(QueueLeader queue, Held one, RandomGenerator random) {
        Settlement.Kind kind = switch (random.nextInt(10)) {
            case 0 -> Settlement.Kind.RELEASE;
            case 1, 2 -> Settlement.Kind.RETRY;
            case 3 -> Settlement.Kind.EXTEND;
            case 4 -> Settlement.Kind.REJECT;
            default -> Settlement.Kind.ACKNOWLEDGE;
        };
        if (kind == Settlement.Kind.ACKNOWLEDGE) {
            acknowledging.add(one.offsets());
        }
        var unused = queue.settle(
                        List.of(settlement(kind, one.offsets(), one.token(), "a test")),
                        streaming && random.nextBoolean())
                .whenComplete((refused, failure) -> checked(() -> {
                    if (kind != Settlement.Kind.ACKNOWLEDGE) {
                        return;
                    }
                    acknowledging.remove(one.offsets());
                    for (long offset = one.offsets().from();
                            offset < one.offsets().to();
                            offset++) {
                        long at = offset;
                        if (refused == null) {
                            unsure.add(offset);
                        } else if (refused.get(0).stream().noneMatch(range -> range.from() <= at && at < range.to())) {
                            assertThat(acknowledged.put(offset, one.token()))
                                    .as("offset %d acknowledged twice", offset)
                                    .isNull();
                        }
                    }
                }));
    }

    @Override
    public void finish(List<StateMachine> machines) {
        super.finish(machines);
        tellWhatBroke();
        PartitionStateMachine machine = partition(machines.get(0));
        Set<Long> settled = new HashSet<>(acknowledged.keySet());
        settled.addAll(unsure);
        settled.addAll(buried);
        assertThat(settledFrom(machine, QUEUE, machine.logStartOffset()))
                .as("done with, though nobody said so")
                .isSubsetOf(settled);
    }
}
