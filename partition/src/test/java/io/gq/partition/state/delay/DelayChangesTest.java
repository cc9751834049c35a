package io.gq.partition.state.delay;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.record.Compression;
import io.gq.core.service.ScheduleService.Status;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DelayChangesTest {

    /** Commands and rows with these bytes are stored, so they must keep their meaning. */
    @Test
    void shouldKeepItsEncoding() {
        DelayEntry plain = new DelayEntry(7, 8, 9, Compression.ZSTD, false, null, null);
        DelayEntry named = new DelayEntry(
                1,
                2,
                3,
                Compression.NONE,
                true,
                new DelayEntry.Copy(4, 5, 6),
                new DelayEntry.Named("n", 7, new UUID(8, 9), 10, 11));
        DelayChanges changes = new DelayChanges(
                1,
                List.of(new DelayChanges.Consumed(new DelayedBatch(2, 3, 4), 5, 2, true)),
                List.of(plain, named),
                List.of(12L),
                List.of(),
                List.of(13L),
                14);
        byte[] golden = HexFormat.of().parseHex("""
                0000000000000001
                00000001 0000000000000002 0000000000000003 00000004 0000000000000005 00000002 01
                00000002 0000000000000007 0000000000000008 00000009 04 00
                         0000000000000001 0000000000000002 00000003 00 07 0000000000000004 00000005 00000006
                         0001 6e 00000007 0000000000000008 0000000000000009 000000000000000a 000000000000000b
                00000001 000000000000000c
                00000000
                00000001 000000000000000d
                000000000000000e
                """.replaceAll("\\s", ""));

        assertThat(changes.encode(new Encoder()).toArray()).isEqualTo(golden);
        assertThat(DelayChanges.decode(new Decoder(golden))).isEqualTo(changes);
    }

    @Test
    void shouldKeepTheEncodingOfAStatusAndOfBatches() {
        var named = new DelayEntry.Named("n", 7, new UUID(8, 9), 10, 11, new Status(true, false, 12, 13), 14);
        var entry = new DelayEntry(1, 2, 3, Compression.NONE, true, null, named, new DelayEntry.Batches("m", "a"));
        byte[] golden = HexFormat.of().parseHex("""
                0000000000000001 0000000000000002 00000003 00 1d
                0001 6e 00000007 0000000000000008 0000000000000009 000000000000000a 000000000000000b
                01 00 000000000000000c 000000000000000d 000000000000000e
                0001 6d 0001 61
                """.replaceAll("\\s", ""));

        assertThat(entry.encode(new Encoder()).toArray()).isEqualTo(golden);
        assertThat(DelayEntry.decode(new Decoder(golden))).isEqualTo(entry);
    }
}
