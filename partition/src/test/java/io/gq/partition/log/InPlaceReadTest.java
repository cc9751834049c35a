package io.gq.partition.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.BrokerException;
import io.gq.core.io.FileRange;
import io.gq.core.io.NioStorageFiles;
import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InPlaceReadTest implements ReadSpace, ReadSpace.OpenFiles {
    private static final int LARGE = 100_000;
    private static final int ALL = 8 << 20;

    private final List<FileChannel> opened = new ArrayList<>();
    private final long startMs = System.currentTimeMillis();
    private long nowMs = startMs;
    private int bytesMin = 1;
    private Runnable beforeRead = () -> {};
    private LogHarness harness;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        harness = new LogHarness(watched(StorageFiles.class, new NioStorageFiles()), directory);
        harness.config = new LogConfig(2 << 20, Long.MAX_VALUE, 0, 0, true);
        harness.restart();
    }

    private <T> T watched(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (method.getName().equals("read")) {
                beforeRead.run();
            }
            Object result = method.invoke(target, args);
            return result instanceof StorageFile file ? watched(StorageFile.class, file) : result;
        }));
    }

    @AfterEach
    void close() throws IOException {
        harness.log.close();
        for (FileChannel file : opened) {
            file.close();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void shouldReturnAPrefixOfWhatACopyingReadReturns(long seed) throws IOException {
        Random random = new Random(seed);
        for (int entry = 0; entry < 300; entry++) {
            ByteBuffer[] batches = new ByteBuffer[1 + random.nextInt(5)];
            for (int i = 0; i < batches.length; i++) {
                batches[i] =
                        random.nextInt(60) == 0 ? empty() : batch(random.nextInt(random.nextBoolean() ? 300 : 30_000));
            }
            if (entry % 100 < 70) {
                harness.write(batches).join();
            } else {
                journal(batches);
            }
            if (entry < 295) {
                harness.commit();
            }
        }

        for (int i = 0; i < 300; i++) {
            long offset = random.nextLong(harness.log.highWatermark());
            long endOffset = random.nextBoolean() ? Long.MAX_VALUE : offset + random.nextInt(100);
            int bytesMax = random.nextInt(1 << 20);
            Slice slice = harness.log.reader().read(offset, bytesMax, this, endOffset);
            if (slice.file() != null) {
                assertIsPlainPrefix(slice, harness.log.reader().read(offset, bytesMax));
                assertThat(slice.nextOffset()).isLessThanOrEqualTo(endOffset);
            }
        }
        assertThat(opened).hasSizeGreaterThan(100);
    }

    private static void assertIsPlainPrefix(Slice inPlace, Slice copied) throws IOException {
        ByteBuffer batches = content(inPlace);
        assertThat(batches).isEqualTo(copied.batches().slice(0, inPlace.bytes()));
        int bytes = 0;
        long nextOffset = -1;
        for (RecordBatch batch : RecordBatches.in(batches)) {
            assertThat(batch.recordsCount()).isPositive();
            bytes += batch.sizeInBytes();
            nextOffset = batch.nextOffset();
        }
        assertThat(bytes).isEqualTo(inPlace.bytes());
        assertThat(nextOffset).isEqualTo(inPlace.nextOffset());
    }

    @Test
    void shouldCopyWhatIsNotInTheFileYet() {
        for (int i = 0; i < 20; i++) {
            journal(batch(LARGE / 4));
        }
        harness.commit();

        assertThat(read().bytes()).isLessThan(harness.log.reader().read(0, ALL).bytes());
    }

    @Test
    void shouldCopyIfOnlyThatReachesTheReadersMinimum() {
        append(batch(LARGE));
        bytesMin = 2 * LARGE;
        assertThat(read().file()).as("the log ends there").isNotNull();

        append(empty());
        append(batch(LARGE));
        assertThat(read().bytes()).isGreaterThan(bytesMin);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void shouldNotMistakeAnEntryThatIsCutMeanwhileForCorruption(int cutAtRead) {
        append(batch(LARGE));
        harness.write(batch(LARGE)).join();
        AtomicInteger reads = new AtomicInteger();
        beforeRead = () -> {
            if (reads.incrementAndGet() == cutAtRead) {
                harness.truncate(1);
            }
        };

        assertThat(read().nextOffset()).isEqualTo(1);
        assertThat(harness.damages).isEmpty();
    }

    @Test
    void shouldCheckAgainAfterAMinute() {
        append(batch(LARGE));
        assertThat(read().file()).isNotNull();

        nowMs += CheckedRanges.VALID_MS - 1;
        assertThat(read().file()).isNotNull();
        nowMs += 1;
        assertThat(read().file()).as("sending is no check").isNull();
        assertThat(read().file()).isNotNull();
    }

    @Test
    void shouldCheckWhatAnEarlierProcessWrote() throws Exception {
        append(batch(LARGE));
        harness.restart();

        assertThat(read().file()).isNull();
        assertThat(read().file()).isNotNull();
    }

    @Test
    void shouldNotBelieveATimeFarInTheFuture() {
        append(batch(LARGE));
        nowMs -= CheckedRanges.VALID_MS;

        assertThat(read().file()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDetectWhatAnotherProgramHasCorrupted(boolean appendAfterwards) throws IOException {
        append(batch(LARGE));
        Path segment = harness.logFiles().get(0);
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {1}), LARGE / 2);
        }
        // The file system's clock may not have advanced since the append.
        long corruptedMs = System.currentTimeMillis() + 1;
        Files.setLastModifiedTime(segment, FileTime.fromMillis(corruptedMs));
        if (appendAfterwards) {
            await().until(() -> System.currentTimeMillis() > corruptedMs + 10);
            append(batch(LARGE));
        }

        assertThatThrownBy(this::read).isInstanceOf(BrokerException.class).hasMessageContaining("checksum is wrong");
        assertThat(harness.damages).hasSize(1);
    }

    @Test
    void shouldKeepARangeReadableAfterItsSegmentIsDeleted() throws IOException {
        append(batch(LARGE));
        ByteBuffer expected = harness.log.reader().read(0, ALL).batches();
        Slice slice = read();

        harness.log.segments().get(0).delete();

        assertThat(content(slice)).isEqualTo(expected);
    }

    private Slice read() {
        return harness.log.reader().read(0, ALL, this, Long.MAX_VALUE);
    }

    private void append(ByteBuffer batch) {
        harness.write(batch).join();
        harness.commit();
    }

    private void journal(ByteBuffer... batches) {
        StoredEntry entry = harness.entry(batches);
        var unused = harness.log.write(entry, LogHarness.join(batches));
        assertThat(harness.log.journal(ALL)).isNotNull();
        harness.raftLog.add(entry);
    }

    private ByteBuffer batch(int valueBytes) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 100);
        builder.append(startMs, null, ByteBuffer.allocate(valueBytes), List.of());
        return builder.build();
    }

    private ByteBuffer empty() {
        return RecordBatches.emptied(batch(1));
    }

    private static ByteBuffer content(Slice slice) throws IOException {
        FileRange range = Objects.requireNonNull(slice.file());
        ByteBuffer bytes = ByteBuffer.allocate(range.bytes());
        range.file().read(bytes, range.position());
        return bytes.flip();
    }

    @Override
    public ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes);
    }

    @Override
    public OpenFiles files() {
        return this;
    }

    @Override
    public int bytesMin() {
        return bytesMin;
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public @Nullable FileChannel open(StorageFile file, long unchangedSinceMs) {
        try {
            FileChannel channel = file.openForSending(unchangedSinceMs);
            if (channel != null) {
                opened.add(channel);
            }
            return channel;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
