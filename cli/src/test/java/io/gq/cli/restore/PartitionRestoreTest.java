package io.gq.cli.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PartitionRestoreTest {

    @Test
    void shouldRemoveOnlyTheRowsOfRoutes() {
        assertThat(RouteRows.without(fields("Q1", "R", "R0", "cursor", "R3", "", "q", "")))
                .isEqualTo(fields("Q1", "R", "q", ""));
        assertThat(RouteRows.without(fields("R0", "cursor", "R1"))).isEqualTo(fields("R1"));
    }

    private static ByteBuffer fields(String... fields) {
        ByteBuffer rows = ByteBuffer.allocate(256);
        for (String field : fields) {
            rows.putInt(field.length()).put(field.getBytes(UTF_8));
        }
        return rows.flip();
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void shouldCutAtEveryOffset(Compression compression) {
        ByteBuffer batches = ByteBuffer.allocate(4096);
        LongStream.of(0, 5, 10).forEach(first -> batches.put(SampleBackup.batch(compression, first, 5)));
        batches.flip();

        for (long end = 7; end <= 15; end++) {
            List<RecordBatch> loaded = new ArrayList<>();
            PartitionRestore.append(batches, 6, end, bytes -> loaded.add(RecordBatch.at(bytes, bytes.position())));

            List<String> values = new ArrayList<>();
            for (RecordBatch batch : loaded) {
                batch.validate(4096);
                batch.records().forEach(record -> values.add(record.offset() + " " + UTF_8.decode(record.value())));
            }
            assertThat(values)
                    .isEqualTo(LongStream.range(5, end)
                            .mapToObj(offset -> offset + " record " + offset)
                            .toList());
            assertThat(loaded.get(loaded.size() - 1).nextOffset()).isEqualTo(end);
        }
    }
}
