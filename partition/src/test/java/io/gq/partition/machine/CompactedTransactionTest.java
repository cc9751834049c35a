package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CompactedTransactionTest {

    private static final long A = 7;
    private static final long B = 8;

    private final CompactedPartition log = new CompactedPartition();

    @Test
    void shouldDropAbortedRecordsWithoutLettingThemSupersedeCommittedOnes() throws IOException {
        log.append("a=plain", "b=plain", "c=plain");
        write(A, "a=aborted", "b", "d=aborted");
        write(B, "c=committed");
        end(A, false);
        end(B, true);

        log.compact();
        log.expireTombstones();

        assertThat(log.records().values()).containsExactly("a=plain", "b=plain", "c=committed");
    }

    @Test
    void shouldStopAtTheLastStableOffset() throws IOException {
        log.append("a=1", "a=2");
        write(A, "a=open");
        log.append("b=1", "b=2");

        log.compact();
        assertThat(log.machine().cleanTo()).isEqualTo(2);
        assertThat(log.records().values()).containsExactly("a=2", "a=open", "b=1", "b=2");

        end(A, false);
        log.compact();
        assertThat(log.records().values()).containsExactly("a=2", "b=2");
    }

    @Test
    void shouldDropAbortedRecordsThatTheSenderOfASnapshotHasAlreadyRemoved() throws IOException {
        CompactedPartition away = new CompactedPartition();
        for (CompactedPartition replica : List.of(log, away)) {
            replica.append("a=plain");
            write(replica, A, "a=aborted");
        }
        end(A, false);
        log.compact();

        away.installFrom(log);
        away.clean();

        assertThat(away.records().values()).containsExactly("a=plain");
    }

    private void write(long producer, String... records) {
        write(log, producer, records);
    }

    private static void write(CompactedPartition replica, long producer, String... records) {
        ByteBuffer batch = KeyedLog.batch(Compression.NONE, List.of(records));
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(batch, producer, (short) 0, 0);
        replica.appender
                .appendInTransaction(batch, "id-" + producer, () -> CompletableFuture.completedFuture(1L))
                .join();
    }

    private void end(long producer, boolean commit) {
        log.appender.appendMarker(producer, 1, commit).join();
    }
}
