package io.gq.partition.machine;

import static io.gq.partition.machine.TieredPartition.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.core.io.StorageFile;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.partition.log.TimestampOffset;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentFooter.Chunk;
import io.gq.partition.tier.NotLocalException;
import io.gq.testing.MemoryObjectStore;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Reads of evicted records. */
class TieredReadTest {

    private static final Path CACHE = Path.of("/data/cache");

    private final TieredPartition log = new TieredPartition();

    private void evict(int batches) {
        log.append(batches);
        log.age();
    }

    @Test
    void shouldNotWaitForTheStoreAndShareOneLoad() {
        evict(20);

        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> log.machine().read(39, 1)).isInstanceOf(NotLocalException.class);
        }

        assertThat(log.loads).hasSize(1);
        assertThat(log.machine().readsFromMemory(39)).isFalse();
    }

    @Test
    void shouldReturnTheSameBatchesAsBeforeTheEviction() {
        Seeds.check(10, seeds -> {
            TieredPartition one = new TieredPartition();
            for (int i = 0; i < 40; i++) {
                one.appender.append(seeds.batch()).join();
            }
            Map<Long, ByteBuffer> batches = new TreeMap<>();
            Map<Long, Optional<TimestampOffset>> byTime = new TreeMap<>();
            for (long offset = 0; offset < one.machine().highWatermark(); offset++) {
                ByteBuffer batch = one.machine().read(offset, 1).batches();
                batches.put(offset, batch);
                long timeMs = RecordBatch.at(batch, 0).maxTimestamp() + seeds.between(-1, 1);
                byTime.put(timeMs, one.machine().offsetForTimestamp(timeMs));
            }

            one.age();

            assertThat(one.machine().localStartOffset()).isEqualTo(batches.size());
            batches.forEach((offset, batch) -> assertThat(
                            one.loading(() -> one.machine().read(offset, 1)).batches())
                    .isEqualTo(batch));
            byTime.forEach((timeMs, found) -> assertThat(
                            one.loading(() -> one.machine().offsetForTimestamp(timeMs)))
                    .isEqualTo(found));
        });
    }

    @Test
    void shouldFindATimeInEitherTierByLoadingOneChunk() {
        evict(2_000);
        log.append(5);
        AtomicInteger reads = countReads();

        assertThat(log.loading(() -> log.machine().offsetForTimestamp(30_015)))
                .contains(new TimestampOffset(3_002, 30_020));
        assertThat(reads).as("a footer and a chunk").hasValue(2);
        assertThat(log.machine().offsetForTimestamp(40_010)).contains(new TimestampOffset(4_001, 40_010));
        assertThat(log.machine().offsetForTimestamp(50_000)).isEmpty();
    }

    private AtomicInteger countReads() {
        AtomicInteger reads = new AtomicInteger();
        log.store.intercept(new MemoryObjectStore.Interceptor() {
            @Override
            public void before(MemoryObjectStore.Operation operation, String name) {
                reads.incrementAndGet();
            }
        });
        return reads;
    }

    @Test
    void shouldReadAheadOfASequentialReader() {
        evict(300);
        int misses = 0;

        for (long offset = 0; offset < 600; log.runLoads()) {
            try {
                offset = log.machine().read(offset, 1 << 20).nextOffset();
            } catch (NotLocalException e) {
                misses++;
            }
        }

        assertThat(misses).as("the first footer and the first chunk").isEqualTo(2);
    }

    @Test
    void shouldLoadSeveralChunksPerRequestForAReaderThatWaits() {
        evict(1_000);
        AtomicInteger requests = countRequests();

        readWithoutPause(new AtomicLong(), 2_000);

        int extents = log.extents().size();
        assertThat(requests).as("a footer and the chunks of each extent").hasValueLessThan(extents * 7 / 2);
    }

    /** With many partitions, chunks that are loaded too early leave the cache before they are read. */
    @Test
    void shouldStayOneChunkAheadOfAReaderThatDoesNotWait() {
        evict(300);
        AtomicInteger requests = countRequests();

        long offset = 0;
        for (int chunk = 0; chunk < 20; chunk++, log.runLoads()) {
            long from = offset;
            offset = log.loading(() -> log.machine().read(from, 1 << 20)).nextOffset();
        }

        long end = offset;
        long footers = log.extents().stream()
                .filter(extent -> extent.firstOffset() <= end)
                .count();
        assertThat(requests).hasValue(21 + (int) footers);
    }

    @Test
    void shouldReadEveryChunkBeforeACorruptOneThatWasLoadedWithThem() throws IOException {
        evict(300);
        Extent extent = log.extents().get(10);
        byte[] content = log.store.get(TieredPartition.nameOf(extent)).orElseThrow();
        List<Chunk> chunks = log.machine().tiers().objects().footer(extent).from(extent.firstOffset());
        content[chunks.get(2).position()] ^= 1;
        log.store.put(TieredPartition.nameOf(extent), ByteBuffer.wrap(content));
        AtomicLong offset = new AtomicLong();

        assertThatThrownBy(() -> readWithoutPause(offset, 600))
                .hasFieldOrPropertyWithValue("code", ErrorCode.STORAGE_ERROR);

        assertThat(offset).hasValue(chunks.get(2).firstOffset());
    }

    /** Loads run only while the reader waits. */
    private void readWithoutPause(AtomicLong offset, long end) {
        while (offset.get() < end) {
            try {
                offset.set(log.machine().read(offset.get(), 1 << 20).nextOffset());
            } catch (NotLocalException e) {
                log.runLoads();
            }
        }
    }

    private AtomicInteger countRequests() {
        AtomicInteger requests = new AtomicInteger();
        log.store.intercept(new MemoryObjectStore.Interceptor() {
            @Override
            public void before(MemoryObjectStore.Operation operation, String name) {
                requests.incrementAndGet();
            }
        });
        return requests;
    }

    /** Writing the history once more would compete with the write-ahead log for the disk. */
    @Test
    void shouldNotWriteToTheDiskDuringAReplay() {
        evictLarge(100);

        readWithoutPause(new AtomicLong(), 100);

        assertThat(log.cacheFiles.usedBytes()).isZero();
    }

    @Test
    void shouldLoadNoChunkTwiceForAReaderThatSeeks() {
        evictLarge(60);
        LongConsumer read = offset -> log.loading(() -> log.machine().read(offset, 1));
        LongStream.range(0, 60).map(index -> 59 - index).forEach(read);
        AtomicInteger requests = countRequests();

        LongStream.range(0, 60).forEach(read);

        assertThat(requests).hasValue(0);
    }

    @Test
    void shouldKeepTheChunksThatASlowReaderHasNotReached() {
        evictLarge(100);
        AtomicLong slow = new AtomicLong();
        readWithoutPause(slow, 3);
        log.runLoads();
        readWithoutPause(new AtomicLong(30), 100);

        assertThat(log.machine().read(slow.get(), 1).nextOffset()).isEqualTo(4);
    }

    @Test
    void shouldKeepReadingWhileTheCacheFileCannotBeWritten() {
        evictLarge(60);
        log.cacheFiles.limitBytes(0);

        for (long offset = 59; offset >= 0; offset--) {
            long from = offset;
            assertThat(log.loading(() -> log.machine().read(from, 1)).nextOffset())
                    .isEqualTo(from + 1);
        }
    }

    /** Each record fills a chunk. */
    private void evictLarge(int records) {
        log.extentBytes = 16 << 20;
        log.restart();
        for (int i = 0; i < records; i++) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1 << 20);
            builder.append(i, null, ByteBuffer.allocate(900_000), List.of());
            log.appender.append(builder.build()).join();
        }
        log.age();
    }

    @Test
    void shouldReadAHistoryOfManyTimesTheCache() throws IOException {
        log.cacheBytes = 1_000;
        log.restart();
        evict(300);

        assertThat(log.consume()).isEqualTo(values(0, 600));
        assertThat(log.consume()).isEqualTo(values(0, 600));
        assertThat(log.cacheFiles.readAll(CACHE).length).isLessThanOrEqualTo(1_000);
    }

    @Test
    void shouldLoadAChunkAgainWhoseCachedCopyIsCorrupt() throws IOException {
        log.cacheBytes = 2_000; // half of that fits on the heap
        log.restart();
        evict(20);
        assertThat(log.consume()).isEqualTo(values(0, 40));
        assertThat(log.cacheFiles.readAll(CACHE)).isNotEmpty();
        try (StorageFile cache = log.cacheFiles.open(CACHE)) {
            for (int position = 5; position < cache.size(); position += 70) {
                cache.write(ByteBuffer.wrap(new byte[] {0x55}), position);
            }
        }

        assertThat(log.consume()).isEqualTo(values(0, 40));
    }

    @Test
    void shouldNameAMissingObjectAndRecoverOnceItIsBack() throws IOException {
        evict(50);
        String name = TieredPartition.nameOf(log.extents().get(1));
        byte[] content = log.store.get(name).orElseThrow();
        log.store.delete(name);

        assertThatThrownBy(log::consume)
                .hasFieldOrPropertyWithValue("code", ErrorCode.STORAGE_ERROR)
                .hasMessageContaining(name + " is missing");
        assertThat(log.machine().tiers().readFailure().orElseThrow()).contains(name);

        log.store.put(name, ByteBuffer.wrap(content));
        log.clock.advance(Duration.ofSeconds(10));
        assertThat(log.consume()).isEqualTo(values(0, 100));
        assertThat(log.machine().tiers().readFailure()).isEmpty();
        assertThat(log.group.troubles).isEmpty();
    }

    @Test
    void shouldNameAnObjectWithAnyByteChangedOrCutOff() throws IOException {
        evict(6);
        String name = TieredPartition.nameOf(log.extents().get(0));
        byte[] content = log.store.get(name).orElseThrow();

        for (int position = 0; position < content.length; position += 7) {
            byte[] changed = content.clone();
            changed[position] ^= 1;
            for (ByteBuffer corrupt : List.of(ByteBuffer.wrap(changed), ByteBuffer.wrap(content, 0, position))) {
                log.store.put(name, corrupt);
                log.restart();
                assertThatThrownBy(log::consume)
                        .hasFieldOrPropertyWithValue("code", ErrorCode.STORAGE_ERROR)
                        .hasMessageContaining(name);
            }
        }
    }

    @Test
    void shouldHideAbortedRecordsAndKeepOpenTransactionsLocal() {
        write(7, "a=aborted");
        log.appender.appendMarker(7, 1, false).join();
        write(8, "a=committed");
        log.appender.appendMarker(8, 1, true).join();
        write(9, "a=open");
        log.append(20);

        log.age();
        log.trim(0);
        write(10, "a=aborted");
        log.appender.appendMarker(10, 1, false).join();

        assertThat(log.machine().tierStatus().uploadedEndOffset()).isEqualTo(4);
        assertThat(log.machine().localStartOffset()).isEqualTo(4);
        assertThat(log.consume()).containsExactly("committed");
    }

    private void write(long producer, String record) {
        ByteBuffer batch = KeyedLog.batch(Compression.NONE, List.of(record));
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(batch, producer, (short) 0, 0);
        log.appender
                .appendInTransaction(batch, "id-" + producer, () -> CompletableFuture.completedFuture(1L))
                .join();
    }

    @Test
    void shouldExportEvictedRecordsWithoutTheCatalogue() {
        evict(30);
        log.append(5);

        try (PartitionExport export = log.machine().export()) {
            log.age();
            long offset = export.state().startOffset();
            long bytes = 0;
            while (offset < 70) {
                long from = offset;
                for (RecordBatch batch : RecordBatches.in(log.loading(() -> export.records(from, 70, 300)))) {
                    assertThat(batch.baseOffset()).isEqualTo(offset);
                    offset = batch.nextOffset();
                    bytes += batch.sizeInBytes();
                }
            }

            assertThat(offset).isEqualTo(70);
            assertThat(bytes).isEqualTo(log.machine().tierStatus().remoteBytes());
            assertThat(export.rows(new byte[0], 1 << 20).rows().remaining())
                    .as("only the feature level")
                    .isLessThan(20);
        }
    }

    @Test
    void shouldAskABackupForANewPointIfRetentionDeletesItsObjects() {
        evict(30);

        try (PartitionExport export = log.machine().export()) {
            log.trim(60);
            assertThat(log.loading(() -> export.records(0, 60, 1)).hasRemaining())
                    .isTrue();

            log.pass(TieredPartition.DELETION_DELAY);
            assertThatThrownBy(() -> export.records(30, 60, 1))
                    .isNotInstanceOf(NotLocalException.class)
                    .hasFieldOrPropertyWithValue("code", ErrorCode.NOT_READY);
        }
    }
}
