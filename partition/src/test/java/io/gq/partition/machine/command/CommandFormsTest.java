package io.gq.partition.machine.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gq.core.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Raft logs hold these bytes. A new form needs a line in {@code command-forms.txt}, and no line may change. */
class CommandFormsTest {

    record Golden(String form, String hex) {
        ByteBuffer bytes() {
            return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
        }

        @Override
        public String toString() {
            return form;
        }
    }

    static List<Golden> forms() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/golden/command-forms.txt")).stream()
                .map(line -> line.split(" ", 2))
                .map(fields -> new Golden(fields[0], fields[1]))
                .toList();
    }

    @Test
    void shouldHaveGoldenBytesForEveryForm() throws IOException {
        assertThat(forms().stream()
                        .map(golden -> Byte.toUnsignedInt(golden.bytes().get(1))))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 256)
                        .filter(CommandFormsTest::isKnown)
                        .boxed()
                        .toList());
    }

    private static boolean isKnown(int code) {
        ByteBuffer header = ByteBuffer.wrap(new byte[] {1, (byte) code});
        return !catchThrowableOfType(MalformedCommandException.class, () -> CommandCodec.decode(header))
                .unknown();
    }

    @ParameterizedTest
    @MethodSource("forms")
    void shouldWriteTheBytesThatItRead(Golden golden) throws MalformedCommandException {
        assertThat(CommandCodec.encode(CommandCodec.decode(golden.bytes()))).isEqualTo(golden.bytes());
    }

    @ParameterizedTest
    @MethodSource("forms")
    void shouldKnowWithoutDecodingWhetherThePayloadIsInlined(Golden golden) throws MalformedCommandException {
        boolean inlined = CommandCodec.decode(golden.bytes()) instanceof PartitionCommand.Append append
                && append.payload() != null;

        assertThat(CommandCodec.carriesPayload(golden.bytes()))
                .isEqualTo(inlined)
                .isEqualTo(golden.form().endsWith("_INLINE"));
    }

    @Test
    void shouldKeepTheMeaningOfAnAssignment() throws IOException {
        var assign = new PartitionCommand.Assign(1, new LoggedAssignment(2, List.of(new NodeId(3), new NodeId(4))));

        assertThat(forms())
                .filteredOn(golden -> golden.form().equals("ASSIGN"))
                .map(Golden::bytes)
                .containsExactly(CommandCodec.encode(assign));
    }
}
