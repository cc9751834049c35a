package io.gq.partition.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.record.BatchThinning;
import io.gq.core.record.RecordBatch;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.MalformedCommandException;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.tier.TierCommand;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Objects outlive every broker, so these bytes must stay readable. */
class ExtentFormatTest {

    private static final ExtentName NAME = new ExtentName(5, 3, -2);

    private static ExtentWriter.Written write() {
        ExtentWriter writer = new ExtentWriter(NAME, 256, 0);
        for (long offset = 5; offset < 25; offset += 10) {
            assertThat(writer.add(RecordBatch.at(BatchThinning.placeholder(offset, 10, 3), 0)))
                    .isTrue();
        }
        return writer.finish();
    }

    @Test
    void shouldKeepTheFormatOfAnObject() {
        ExtentWriter.Written written = write();
        byte[] footer = new byte[written.extent().footerBytes()];
        written.content().get(written.extent().batchBytes(), footer);

        assertThat(written.content().remaining()).isEqualTo(2 * RecordBatch.HEADER_BYTES + footer.length);
        assertThat(HexFormat.of().formatHex(footer))
                .isEqualTo("000000000000003d0000000000000005000000000000000fffffffffffffffff8d7693e0"
                        + "0000003d0000003d000000000000000f0000000000000019ffffffffffffffffcfc04bfa"
                        + "000000020147515854");
        assertThat(ExtentFooter.decode(footer).from(15))
                .extracting(ExtentFooter.Chunk::position)
                .containsExactly(61);
    }

    @Test
    void shouldKeepTheFormatOfTheCommands() throws MalformedCommandException {
        List<String> encoded = new ArrayList<>();
        for (TierCommand change : List.of(
                new TierCommand.Uploaded(write().extent()),
                new TierCommand.Evict(7),
                new TierCommand.Deleted(8),
                new TierCommand.Replaced(new ExtentName(1, 2, 3), write().extent()))) {
            PartitionCommand command = new PartitionCommand.Tier(9, change);
            assertThat(CommandCodec.decode(CommandCodec.encodePadded(command, 200)))
                    .isEqualTo(command);
            encoded.add(HexFormat.of().formatHex(CommandCodec.encode(command).array()));
        }

        assertThat(encoded)
                .containsExactly(
                        "0150000000000000000901" + "00000000000000050000000000000003fffffffffffffffe"
                                + "0000000000000019ffffffffffffffff000000030000007a000000511fe56221",
                        "01500000000000000009020000000000000007",
                        "01500000000000000009030000000000000008",
                        "0150000000000000000904" + "000000000000000100000000000000020000000000000003"
                                + "00000000000000050000000000000003fffffffffffffffe"
                                + "0000000000000019ffffffffffffffff000000030000007a000000511fe56221");
    }

    @Test
    void shouldParseOnlyItsOwnNames() {
        assertThat(NAME).hasToString("0000000000000000005-3-fffffffffffffffe");
        assertThat(ExtentName.parse(NAME.toString())).contains(NAME);
        assertThat(List.of("", NAME + ".tmp", "5-3-fffffffffffffffe", "9999999999999999999-3-fffffffffffffffe"))
                .allMatch(name -> ExtentName.parse(name).isEmpty());
    }

    @Test
    void shouldRejectAFooterOfAnotherVersionOrSize() {
        byte[] footer = new ExtentFooter(List.of(new ExtentFooter.Chunk(0, 1, 2, 3, 4, 5)))
                .encode()
                .array();

        assertThatThrownBy(() -> ExtentFooter.decode(Arrays.copyOfRange(footer, 1, footer.length)))
                .hasMessageContaining("wrong size");
        assertThatThrownBy(() -> ExtentFooter.decode(new byte[3])).hasMessageContaining("does not end with a footer");
        footer[footer.length - 5] = 2;
        assertThatThrownBy(() -> ExtentFooter.decode(footer)).hasMessageContaining("format version: 2");
    }
}
