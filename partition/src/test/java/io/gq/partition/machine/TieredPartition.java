package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.TopicId;
import io.gq.core.objects.ObjectStore;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.leader.tier.StoreClaim;
import io.gq.partition.leader.tier.StoreQueue;
import io.gq.partition.leader.tier.TierLeader;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.log.Slice;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentCache;
import io.gq.partition.tier.NotLocalException;
import io.gq.partition.tier.PartitionObjects;
import io.gq.partition.tier.TierMetrics;
import io.gq.partition.tier.TierStorage;
import io.gq.testing.FaultyFiles;
import io.gq.testing.ManualClock;
import io.gq.testing.ManualScheduler;
import io.gq.testing.MemoryObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** One tiered replica whose time, uploads and loads the test runs. */
final class TieredPartition {

    static final TopicId TOPIC = new TopicId(new UUID(3, 3));
    static final int EXTENT_BYTES = 1_000;
    static final Duration LOCAL_RETENTION = Duration.ofMinutes(1);
    static final Duration DELETION_DELAY = Duration.ofMinutes(10);
    static final RetentionPolicy FOREVER = new RetentionPolicy(RetentionPolicy.UNLIMITED, RetentionPolicy.UNLIMITED);

    final DirectGroup group;
    final ManualClock clock;
    final MemoryObjectStore store;
    final Claim claim = new Claim();
    final FaultyFiles cacheFiles = new FaultyFiles(5);

    /** The reads from the store that have not run yet. */
    final Deque<Runnable> loads = new ArrayDeque<>();

    long cacheBytes = 64 << 20;
    int extentBytes = EXTENT_BYTES;
    TierLeader.Disks disks = TierLeader.Disks.ROOMY;
    LongConsumer relocate = offset -> {};
    PartitionAppender appender;
    TierLeader leader;

    private final RandomGenerator random = new SplittableRandom(1);
    private boolean woken;

    static final class Claim implements StoreClaim {
        boolean lost;
        long adoptedMs;

        @Override
        public void check() throws IOException {
            if (lost) {
                throw new IOException("the marker is outdated");
            }
        }

        @Override
        public long adoptedMs() {
            return adoptedMs;
        }
    }

    TieredPartition() {
        this(new DirectGroup(), new ManualClock(), new MemoryObjectStore());
    }

    TieredPartition(DirectGroup group, ManualClock clock, MemoryObjectStore store) {
        this.group = group;
        this.clock = clock;
        this.store = store;
        group.config = new ConfigBuilder(group.config)
                .retention(FOREVER)
                .localRetention(new RetentionPolicy(LOCAL_RETENTION.toMillis(), RetentionPolicy.UNLIMITED))
                .build();
        group.beforeOpen =
                machine -> machine.useStore(storage(store, cacheFiles, cacheBytes, loads::add, clock), TOPIC, 0);
        restart();
    }

    static TierStorage storage(
            ObjectStore store, FaultyFiles files, long cacheBytes, Executor loads, InstantSource clock) {
        try {
            files.createDirectories(Path.of("/data"));
            ExtentCache cache = new ExtentCache(
                    files,
                    Path.of("/data/cache"),
                    cacheBytes,
                    loads,
                    new ManualScheduler(),
                    () -> clock.millis() * 1_000_000);
            return new TierStorage(store, cache, TierMetrics.NONE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static TierLeader.Outside outside(
            Executor threads, RandomGenerator random, int extentBytes, Duration deletionDelay) {
        return outside(threads, random, extentBytes, deletionDelay, new Claim());
    }

    private static TierLeader.Outside outside(
            Executor threads, RandomGenerator random, int extentBytes, Duration deletionDelay, Claim claim) {
        return new TierLeader.Outside(
                new StoreQueue(threads, new ManualScheduler(), () -> 0, () -> 0),
                threads,
                threads,
                claim,
                random,
                extentBytes,
                deletionDelay,
                0);
    }

    PartitionStateMachine machine() {
        return group.machine;
    }

    /** Also checks that replaying the log restores the state. */
    void restart() {
        String before = machine().stateDigest();
        try {
            group.restart();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(machine().stateDigest()).isEqualTo(before);
        leadNextTerm();
    }

    void leadNextTerm() {
        group.term++;
        machine().observe(() -> Feature.LEVEL_KNOWN);
        group.lead();
        appender = new PartitionAppender(machine(), group, AppenderConfig.DEFAULT, clock, PartitionMetrics.NONE);
        leader = new TierLeader(
                LeaderContext.untimed(machine(), group),
                group.term,
                outside(Runnable::run, random, extentBytes, DELETION_DELAY, claim),
                offset -> relocate.accept(offset),
                () -> woken = true);
    }

    void configure(UnaryOperator<ConfigBuilder> change) {
        group.config = change.apply(new ConfigBuilder(group.config)).build();
        machine().reconfigure(group.config);
    }

    /** Appends batches of two records. The timestamp of each record is ten times its offset, and its value names the offset. */
    void append(int batches) {
        for (int i = 0; i < batches; i++) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 256);
            long first = machine().highWatermark();
            for (long offset = first; offset < first + 2; offset++) {
                builder.append(10 * offset, null, DirectQueue.bytes("v" + offset), List.of());
            }
            appender.append(builder.build()).join();
        }
    }

    static List<String> values(long from, long to) {
        return LongStream.range(from, to).mapToObj(offset -> "v" + offset).toList();
    }

    /** Runs the leader until it has nothing left that it can do now. */
    void run() {
        do {
            woken = false;
            leader.run(clock.millis(), OptionalLong.of(clock.millis()), disks);
        } while (woken);
    }

    void pass(Duration time) {
        machine().appendTimes().note(machine().highWatermark(), clock.millis(), 0);
        run();
        clock.advance(time);
        run();
    }

    /** Lets all records outlive the local retention. */
    void age() {
        pass(LOCAL_RETENTION.multipliedBy(2));
    }

    void trim(long offset) {
        new RetentionProposer(new LeaderContext(machine(), group, clock), 0)
                .trimTo(offset)
                .join();
    }

    /** Takes a checkpoint, and lets Raft forget every entry. */
    void purge() throws IOException {
        machine().payloads().purged(machine().checkpoint().index() + 1);
    }

    void runLoads() {
        for (Runnable load = loads.poll(); load != null; load = loads.poll()) {
            load.run();
        }
    }

    /** Repeats a read until what it needs is loaded. */
    <T> T loading(Supplier<T> read) {
        CompletableFuture<T> result = NotLocalException.retrying(read, Runnable::run);
        runLoads();
        try {
            return result.getNow(null);
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    /** The values that a {@code read_committed} consumer receives from the log start on. */
    List<String> consume() {
        List<String> values = new ArrayList<>();
        long start = machine().logStartOffset();
        for (long offset = start; offset < machine().lastStableOffset(); ) {
            long from = offset;
            Slice slice = loading(() -> machine().readCommitted(from, 200));
            assertThat(slice.logStartOffset()).isEqualTo(start);
            for (RecordBatch batch : RecordBatches.in(slice.batches())) {
                assertThat(offset).isBetween(batch.baseOffset(), batch.lastOffset());
                for (Record record : batch.control() ? List.<Record>of() : batch.records()) {
                    if (record.offset() >= start) {
                        values.add(BrokerHeaders.text(record.value()));
                    }
                }
                offset = batch.nextOffset();
            }
            assertThat(slice.nextOffset()).isEqualTo(offset).isGreaterThan(from);
        }
        return values;
    }

    List<Extent> extents() {
        return machine().tiers().catalogue().from(0, Integer.MAX_VALUE);
    }

    static String nameOf(Extent extent) {
        return PartitionObjects.prefixOf(TOPIC) + "0/" + extent.name();
    }

    void assertStoreEqualsCatalogue() {
        assertThat(store.names())
                .containsExactlyInAnyOrderElementsOf(
                        extents().stream().map(TieredPartition::nameOf).toList());
    }

    void failStore(boolean failing) {
        store.intercept(new MemoryObjectStore.Interceptor() {
            @Override
            public void before(MemoryObjectStore.Operation operation, String name) throws IOException {
                if (failing) {
                    throw new IOException("the store is down");
                }
            }
        });
    }
}
