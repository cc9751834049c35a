package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.UnsupportedVersionException;
import io.gq.core.replication.Entry;
import io.gq.core.replication.LogTail;
import io.gq.partition.log.StoredEntry;
import io.gq.partition.machine.command.BatchDescriptor;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoggedCommandsTest {

    private static final ByteBuffer APPEND = CommandCodec.encode(new PartitionCommand.Append(
            1, 1, 0, 1, 100, 0, 10, List.of(new BatchDescriptor(100, 1, 1, -1, (short) -1, -1))));
    private static final ByteBuffer TRIM = CommandCodec.encode(new PartitionCommand.Trim(1, 0, 0));
    private static final ByteBuffer MALFORMED = ByteBuffer.wrap(new byte[] {1, 2});
    private static final ByteBuffer NEWER = ByteBuffer.wrap(new byte[] {1, 100});

    private static LogTail tail(ByteBuffer... commands) {
        List<Entry> entries = new ArrayList<>();
        for (ByteBuffer command : commands) {
            entries.add(new Entry(1, entries.size(), command));
        }
        return new LogTail(0, entries.size(), entries);
    }

    @Test
    void shouldFindThePayloadOfTheEntriesThatHaveOne() {
        assertThat(LoggedCommands.stored(tail(APPEND, TRIM, MALFORMED, APPEND), 0))
                .extracting(StoredEntry::index)
                .containsExactly(3L);
    }

    @Test
    void shouldStopAtACommandThatANewerVersionMayKnow() {
        assertThat(LoggedCommands.decode(new Entry(1, 5, MALFORMED))).isNull();
        assertThatThrownBy(() -> LoggedCommands.decode(new Entry(1, 5, NEWER)))
                .isInstanceOf(UnsupportedVersionException.class)
                .hasMessageContaining("entry 5: command: version 1, kind 100");
        assertThatThrownBy(() -> LoggedCommands.stored(tail(APPEND, NEWER), -1))
                .isInstanceOf(UnsupportedVersionException.class);
    }
}
