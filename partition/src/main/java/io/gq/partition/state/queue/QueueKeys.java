package io.gq.partition.state.queue;

import io.gq.core.QueueId;
import io.gq.core.queue.Attempt;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.RowPrefix;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The keys of one queue's rows. A queue has a short number within its partition, because that prefix is repeated in every row.
 *
 * <pre>
 *   Q queue u128                       {@link QueueHead}
 *   q number i32, then:
 *     d state u8, offset i64           {@link Delivery}
 *     a offset i64, n i32              {@link Attempt}: endedMs i64, worker, text
 *     l from i64                       {@link Lease}
 *     r slot                           a record that can be leased now; see {@link Category}
 *     w timeMs i64, offset i64         a record in backoff
 *     o key i64, offset i64            an open record of an ordered key
 *     k key i64                        the counters of a limited key
 *     n key i64, slot                  a ready record of a limited key
 *     t timer u8, paidUs i64, key i64  a limited key that waits for time to pass
 *     x timeMs i64, list i64           the offsets of jobs that ended then
 *     b letter                         a dead letter: the offset of its record
 *     u letter                         {@link DetachedLetter}
 *     g batch text                     {@link JobBatchCounters}
 *     e to i64                         redriven records beyond the queue's end: from i64; see {@link BacklogRanges}
 *     s startMs i64                    recent settlements; see {@link SettlementJournal}
 *     j steps i64                      {@link StepSummary}
 *     p steps i64, kind u8, name text  {@link StoredStep}
 *     m offset i64                     a redriven job that has no row yet: steps i64
 *     h batch text                     a step that waits for its children: steps i64, name text
 *     c offset i64, position i32       a part of a job's record; see {@link RecordCopies}
 *     y series u128                    the debounced job that has not started; see {@link SeriesRows}
 *     z series u128, offset i64        the last job that a series has superseded: firstOffset i64, the id of its successor
 * </pre>
 */
final class QueueKeys {

    static final byte[] HEADS = RowPrefix.QUEUE_HEADS.key();

    /** The value of a row whose key says everything. */
    static final byte[] PRESENT = {};

    final byte[] all;
    final byte[] deliveries;
    final byte[] attempts;
    final byte[] leases;
    final byte[] ready;
    final byte[] backoffs;
    final byte[] ordered;
    final byte[] lanes;
    final byte[] laneRecords;
    final byte[] laneTimers;
    final byte[] ended;
    final byte[] letters;
    final byte[] detached;
    final byte[] batches;
    final byte[] redriven;
    final byte[] settled;
    final byte[] summaries;
    final byte[] steps;
    final byte[] carried;
    final byte[] parents;
    final byte[] copies;
    final byte[] series;
    final byte[] successors;

    QueueKeys(int number) {
        all = RowPrefix.QUEUE_ROWS.encoder().i32(number).toArray();
        deliveries = table('d');
        attempts = table('a');
        leases = table('l');
        ready = table('r');
        backoffs = table('w');
        ordered = table('o');
        lanes = table('k');
        laneRecords = table('n');
        laneTimers = table('t');
        ended = table('x');
        letters = table('b');
        detached = table('u');
        batches = table('g');
        redriven = table('e');
        settled = table('s');
        summaries = table('j');
        steps = table('p');
        carried = table('m');
        parents = table('h');
        copies = table('c');
        series = table('y');
        successors = table('z');
    }

    private byte[] table(char letter) {
        return new Encoder(all).u8(letter).toArray();
    }

    static byte[] head(QueueId queue) {
        return new Encoder(HEADS).uuid(queue.value()).toArray();
    }

    static byte[] of(byte[] prefix, long number) {
        byte[] key = Arrays.copyOf(prefix, prefix.length + Long.BYTES);
        ByteBuffer.wrap(key).putLong(prefix.length, number);
        return key;
    }

    static byte[] of(byte[] prefix, long first, long second) {
        return new Encoder(prefix).i64(first).i64(second).toArray();
    }

    static byte[] join(byte[] prefix, byte[] suffix) {
        byte[] key = Arrays.copyOf(prefix, prefix.length + suffix.length);
        System.arraycopy(suffix, 0, key, prefix.length, suffix.length);
        return key;
    }
}
