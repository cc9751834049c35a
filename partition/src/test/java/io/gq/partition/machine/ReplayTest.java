package io.gq.partition.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.replication.Entry;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.Outcome;
import io.gq.partition.machine.command.CommandCodec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replicas of different versions apply the same Raft log, so an entry's meaning must never change. This test applies recorded logs
 * without any leader code. They cover plain, idempotent and transactional appends, ids, delays, half messages, routes, queues, trims,
 * compaction, loads and the upgrade from feature level 2.
 *
 * <p>In the recording, a line with {@code #} starts a log. Every other line is an entry: its term, its command, its payload unless that
 * is inlined, and a checksum of the outcome and of the state that follows. A dash stands for an absent command or payload.
 */
class ReplayTest {

    private static final Path RECORDING = Path.of("src/test/resources/golden/partition-logs.txt.gz");
    private static final String ABSENT = "-";

    static List<Named<List<String>>> logs() throws IOException {
        List<Named<List<String>>> logs = new ArrayList<>();
        try (InputStream in = new GZIPInputStream(Files.newInputStream(RECORDING))) {
            for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
                if (line.startsWith("#")) {
                    logs.add(Named.of(line, new ArrayList<>()));
                } else {
                    logs.get(logs.size() - 1).getPayload().add(line);
                }
            }
        }
        return logs;
    }

    @ParameterizedTest
    @MethodSource("logs")
    void shouldReachTheRecordedStateAfterEveryEntry(List<String> log) throws IOException {
        try (PartitionStateMachine machine = new DirectGroup().machine) {
            for (int index = 0; index < log.size(); index++) {
                String[] fields = log.get(index).split(" ", -1);
                String state = apply(machine, new LogPosition(Long.parseLong(fields[0]), index), fields[1], fields[2]);
                assertThat(checksum(state))
                        .as("entry %d, %s, led to %s", index, fields[1], state)
                        .isEqualTo(fields[3]);
            }
        }
    }

    static String apply(PartitionStateMachine machine, LogPosition position, String commandHex, String payloadHex) {
        if (commandHex.equals(ABSENT)) {
            machine.skip(position);
            return machine.stateDigest();
        }
        ByteBuffer command = bytes(commandHex);
        if (!payloadHex.equals(ABSENT) || CommandCodec.carriesPayload(command)) {
            ByteBuffer payload = payloadHex.equals(ABSENT) ? CommandCodec.payloadPlaceholder() : bytes(payloadHex);
            var written = machine.payloads().write(position.term(), position.index(), command, payload);
            machine.payloads().flush(position.index()).join();
            written.join();
        }
        Outcome outcome = machine.apply(new Entry(position.term(), position.index(), command));
        byte[] reply = new byte[outcome.reply().remaining()];
        outcome.reply().duplicate().get(reply);
        return "error=" + outcome.error() + " reply=" + HexFormat.of().formatHex(reply) + " hold="
                + machine.holdOffset() + " " + machine.stateDigest();
    }

    static String checksum(String state) {
        CRC32C crc = new CRC32C();
        crc.update(state.getBytes(UTF_8));
        return Long.toHexString(crc.getValue());
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }
}
