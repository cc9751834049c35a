package io.gq.partition.state.queue;

import io.gq.core.queue.LetterId;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.time.Duration;

/**
 * A letter that was dead when its topic disappeared. It is neither counted nor listed. Only the queue knows which letters had not been
 * redriven or discarded, so it keeps this row for the case that the topic is restored.
 *
 * @param recordOffset the offset of the record that died
 * @param sinceMs the wall time at which it was detached
 */
public record DetachedLetter(LetterId id, long recordOffset, long sinceMs) {

    /** How long it is kept. Replicas compute with this, so it can change only with a feature level. */
    public static final Duration KEPT = Duration.ofDays(30);

    /** The id is part of the row's key. */
    byte[] encode() {
        return new Encoder().i64(recordOffset).i64(sinceMs).toArray();
    }

    static DetachedLetter decode(LetterId id, byte[] row) {
        Decoder in = new Decoder(row);
        return new DetachedLetter(id, in.i64(), in.i64());
    }
}
