package io.gq.broker.service;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.io.NioStorageFiles;
import io.gq.core.io.StorageFile;
import io.gq.core.service.BufferLoan;
import io.gq.partition.log.ReadSpace.OpenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadSpacesTest {
    private boolean enabled = true;
    private final ReadSpaces spaces = new ReadSpaces(
            (bytes, loan) -> ByteBuffer.allocate(bytes), () -> enabled, 1, InstantSource.system(), Runnable::run);

    @TempDir
    Path directory;

    @Test
    void shouldLimitTheOpenFilesUntilTheirLoanCloses() throws IOException {
        try (StorageFile file = new NioStorageFiles().open(directory.resolve("segment"))) {
            BufferLoan loan = new BufferLoan();
            OpenFiles files = requireNonNull(spaces.lend(loan, true, 1).files());
            FileChannel first = requireNonNull(files.open(file, 0));
            assertThat(files.open(file, 0)).isNull();

            loan.close();

            assertThat(first.isOpen()).isFalse();
            assertThat(spaces.openFiles()).isZero();
        }
    }

    @Test
    void shouldDeclineAFileThatWasDeleted() throws IOException {
        Path path = directory.resolve("segment");
        try (StorageFile file = new NioStorageFiles().open(path);
                BufferLoan loan = new BufferLoan()) {
            Files.delete(path);

            assertThat(requireNonNull(spaces.lend(loan, true, 1).files()).open(file, 0))
                    .isNull();
            assertThat(spaces.openFiles()).isZero();
        }
    }

    @Test
    void shouldOfferFilesOnlyIfTheReaderAndTheSettingAllowIt() {
        assertThat(spaces.lend(new BufferLoan(), false, 1).files()).isNull();
        enabled = false;
        assertThat(spaces.lend(new BufferLoan(), true, 1).files()).isNull();
    }
}
