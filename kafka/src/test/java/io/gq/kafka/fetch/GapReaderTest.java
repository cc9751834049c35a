package io.gq.kafka.fetch;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.core.service.FetchService.FetchQuery;
import io.gq.core.service.FetchService.Fetched;
import io.gq.core.service.FetchService.PartitionQuery;
import io.gq.core.service.ReadLevel;
import io.gq.core.service.TopicSpec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log is a text with one character per offset: {@code r} is a record and {@code -} an empty batch. A read returns three batches. */
class GapReaderTest {
    private static final int BATCHES_PER_READ = 3;

    @ParameterizedTest
    @CsvSource({
        "rrr, 0 1 2",
        "r-r, 0 2",
        "r--r, 0",
        "r--, 0 marker@2",
        "-------rr, 7 8",
        "------r--r, 6",
        "-------, marker@6"
    })
    void shouldSendAMarkerOnlyIfNoRecordFollows(String log, String sent) {
        assertThat(fetch(Integer.MAX_VALUE, log)).containsExactly(sent);
    }

    @Test
    void shouldKeepTheClientsLimitAfterAGap() {
        assertThat(fetch(1, "---rr-")).containsExactly("3");
    }

    @Test
    void shouldBoundTheReadsOfAFetchAndStillAdvance() {
        int offsets = (GapReader.READS_MAX + 1) * BATCHES_PER_READ;

        assertThat(fetch(Integer.MAX_VALUE, "-".repeat(offsets) + "r", "---r", "r"))
                .containsExactly("marker@" + (offsets - 1), "", "0");
    }

    private static List<String> fetch(int bytesMax, String... logs) {
        List<PartitionQuery> partitions = IntStream.range(0, logs.length)
                .mapToObj(i -> new PartitionQuery(TopicSpec.named("t"), i, 0, bytesMax, 0, 0))
                .toList();
        FetchQuery query = new FetchQuery(partitions, Duration.ZERO, 0, bytesMax, ReadLevel.LEADER);
        return GapReader.readPast(query, read(logs, query).join(), rest -> read(logs, rest)).join().stream()
                .map(fetched -> describe(ReadFilter.apply(fetched.batches(), bytesMax, fetched.highWatermark(), false)
                        .join()
                        .buffer()))
                .toList();
    }

    private static CompletableFuture<List<Fetched>> read(String[] logs, FetchQuery query) {
        return completedFuture(query.partitions().stream()
                .map(partition -> read(logs[partition.partition()], (int) partition.offset()))
                .toList());
    }

    private static Fetched read(String log, int from) {
        int to = Math.min(log.length(), from + BATCHES_PER_READ);
        ByteBuffer batches = ByteBuffer.allocate(1024);
        for (int offset = from; offset < to; offset++) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 128);
            builder.append(0, null, null, List.of());
            ByteBuffer batch = log.charAt(offset) == 'r' ? builder.build() : RecordBatches.emptied(builder.build());
            int position = batches.position();
            batches.put(batch).putLong(position, offset);
        }
        return new Fetched(batches.flip(), log.length(), 0, to, null);
    }

    private static String describe(ByteBuffer batches) {
        StringBuilder text = new StringBuilder();
        for (RecordBatch batch : RecordBatches.in(batches)) {
            text.append(batch.control() ? " marker@" : " ").append(batch.baseOffset());
        }
        return text.toString().strip();
    }
}
