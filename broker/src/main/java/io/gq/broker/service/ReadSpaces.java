package io.gq.broker.service;

import io.gq.core.io.StorageFile;
import io.gq.core.service.BufferLoan;
import io.gq.partition.log.ReadSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lends buffers and open files to fetches. Thread-safe. */
public final class ReadSpaces {
    private static final Logger log = LoggerFactory.getLogger(ReadSpaces.class);

    private final ReadBuffers buffers;
    private final BooleanSupplier sendsFiles;
    private final InstantSource clock;
    private final Executor disk;
    private final int openFilesMax;
    private final Semaphore openFiles;

    /**
     * @param openFilesMax beyond it, reads use buffers
     * @param disk runs what may wait for a disk
     */
    public ReadSpaces(
            ReadBuffers buffers, BooleanSupplier sendsFiles, int openFilesMax, InstantSource clock, Executor disk) {
        this.buffers = buffers;
        this.sendsFiles = sendsFiles;
        this.clock = clock;
        this.disk = disk;
        this.openFilesMax = openFilesMax;
        this.openFiles = new Semaphore(openFilesMax);
    }

    public int openFiles() {
        return openFilesMax - openFiles.availablePermits();
    }

    /** What the result provides is valid until the loan closes. */
    ReadSpace lend(BufferLoan loan, boolean acceptsFiles, int bytesMin) {
        return new Lent(loan, acceptsFiles && sendsFiles.getAsBoolean(), bytesMin);
    }

    /** Not on an event loop: closing the last descriptor of a deleted segment frees its blocks. */
    private void closeSoon(FileChannel file) {
        try {
            disk.execute(() -> close(file));
        } catch (RejectedExecutionException stopping) {
            close(file);
        }
    }

    private void close(FileChannel file) {
        try {
            file.close();
        } catch (IOException e) {
            log.debug("cannot close a segment after a fetch", e);
        } finally {
            openFiles.release();
        }
    }

    private final class Lent implements ReadSpace, ReadSpace.OpenFiles {
        private final BufferLoan loan;
        private final boolean withFiles;
        private final int bytesMin;

        Lent(BufferLoan loan, boolean withFiles, int bytesMin) {
            this.bytesMin = bytesMin;
            this.loan = loan;
            this.withFiles = withFiles;
        }

        @Override
        public ByteBuffer buffer(int bytes) {
            return buffers.take(bytes, loan);
        }

        @Override
        public @Nullable OpenFiles files() {
            return withFiles ? this : null;
        }

        @Override
        public int bytesMin() {
            return bytesMin;
        }

        @Override
        public long nowMs() {
            return clock.millis();
        }

        @Override
        public @Nullable FileChannel open(StorageFile file, long unchangedSinceMs) {
            if (!openFiles.tryAcquire()) {
                return null;
            }
            try {
                FileChannel opened = file.openForSending(unchangedSinceMs);
                if (opened != null) {
                    loan.add(() -> closeSoon(opened));
                    return opened;
                }
            } catch (IOException e) {
                log.debug("cannot open a segment for sending, so it is read instead", e);
            }
            openFiles.release();
            return null;
        }
    }
}
