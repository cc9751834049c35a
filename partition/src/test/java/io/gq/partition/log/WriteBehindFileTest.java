package io.gq.partition.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.testing.FaultyFiles;
import io.gq.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class WriteBehindFileTest {

    private static final Path PATH = Path.of("/file");

    @Test
    void shouldReadWhatWasAppendedWhereverItIs() {
        Seeds.check(200, seeds -> {
            FaultyFiles disk = new FaultyFiles(seeds.seed());
            WriteBehindFile file = new WriteBehindFile(disk.open(PATH), 100);
            ByteArrayOutputStream expected = new ByteArrayOutputStream();
            for (int step = 0; step < 60; step++) {
                byte[] bytes = new byte[seeds.between(1, seeds.oneIn(5) ? 150 : 30)];
                seeds.random().nextBytes(bytes);
                if (seeds.oneIn(10)) {
                    file.write(ByteBuffer.wrap(bytes), expected.size());
                } else {
                    file.append(ByteBuffer.wrap(bytes), expected.size());
                }
                expected.write(bytes);
                if (seeds.oneIn(10)) {
                    file.flush();
                } else if (seeds.oneIn(5)) {
                    file.writeCompletePieces();
                }
                int from = seeds.between(Math.max(0, expected.size() - 200), expected.size() + 5);
                int length = seeds.between(0, 250);
                assertThat(read(file, from, length))
                        .isEqualTo(Arrays.copyOfRange(
                                expected.toByteArray(),
                                Math.min(from, expected.size()),
                                Math.min(from + length, expected.size())));
                assertThat(file.size()).isEqualTo(expected.size());
            }
            file.force();
            disk.syncDirectory(Path.of("/"));
            disk.crash();
            assertThat(disk.bytes(PATH)).isEqualTo(expected.toByteArray());
        });
    }

    @Test
    void shouldWriteOncePerCompletePieceAndNeverInAnAppend() throws IOException {
        FaultyFiles disk = new FaultyFiles(1);
        WriteBehindFile file = new WriteBehindFile(disk.open(PATH), 100);
        long before = disk.operations();

        for (int i = 0; i < 35; i++) {
            file.append(ByteBuffer.allocate(10), i * 10L);
        }

        assertThat(disk.operations()).isEqualTo(before);
        file.writeCompletePieces();
        assertThat(disk.operations() - before).isEqualTo(3);
        assertThat(file.hasCompletePiece()).isFalse();
    }

    @Test
    void shouldKeepBytesReadableAfterAFailedFlush() throws IOException {
        FaultyFiles disk = new FaultyFiles(1);
        WriteBehindFile file = new WriteBehindFile(disk.open(PATH), 100);
        file.append(ByteBuffer.wrap(new byte[] {1, 2, 3}), 0);
        disk.failWrite(1);

        assertThatThrownBy(file::force).isInstanceOf(IOException.class);

        assertThat(read(file, 0, 10)).containsExactly(1, 2, 3);
    }

    /** A reader would take missing bytes for corruption, and have an intact replica rebuilt. */
    @Test
    void shouldFailAReadOfWhatClosingDiscarded() throws IOException {
        WriteBehindFile file = new WriteBehindFile(new LateFile(new FaultyFiles(1), PATH.getParent(), PATH), 100);
        file.append(ByteBuffer.wrap(new byte[] {1, 2, 3}), 0);

        file.close();

        assertThatThrownBy(() -> read(file, 0, 3)).isInstanceOf(ClosedChannelException.class);
    }

    /** Into the middle of a buffer, as callers do. */
    private static byte[] read(WriteBehindFile file, int position, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(7 + length).position(7);
        int read = file.read(buffer, position);
        assertThat(buffer.position()).isEqualTo(7 + read);
        return Arrays.copyOfRange(buffer.array(), 7, 7 + read);
    }
}
