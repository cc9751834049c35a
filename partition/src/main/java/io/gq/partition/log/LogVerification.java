package io.gq.partition.log;

import io.gq.core.record.RecordBatches;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Reads all that is committed in a log, from the disk, at once; slow. Pauses the cleaner meanwhile. One thread. */
public final class LogVerification {

    private static final int STEP_BYTES = 1 << 20;
    private static final int DAMAGE_MAX = 100;

    private final SegmentedLog log;
    private final long fromOffset;
    private final long toOffset;
    private final LongSupplier cleanTo;

    /**
     * @param fromOffset and {@code toOffset}, exclusive: the digest is over the entries that lie in between whole. Replicas can be
     *     compared where both are committed offsets that all of them hold
     * @param cleanTo the replicated end of the compacted part
     */
    public LogVerification(SegmentedLog log, long fromOffset, long toOffset, LongSupplier cleanTo) {
        this.log = log;
        this.fromOffset = fromOffset;
        this.toOffset = toOffset;
        this.cleanTo = cleanTo;
    }

    /** @throws IOException as {@link LogScrub#step} */
    public LogVerdict run() throws IOException {
        LogCompaction.Pin pin = log.compaction().pin();
        try (pin) {
            return run(cleanTo.getAsLong());
        }
    }

    private LogVerdict run(long compactedEnd) throws IOException {
        ContentDigest digest = new ContentDigest(fromOffset, toOffset, compactedEnd);
        LogScrub.Visitor digesting = (baseOffset, endOffset, payload) -> {
            if (baseOffset < compactedEnd || (baseOffset >= fromOffset && endOffset <= toOffset)) {
                RecordBatches.in(payload).forEach(digest::add);
            }
        };
        List<LogScrub.Damage> damage = new ArrayList<>();
        long startOffset = log.startOffset();
        boolean cleaning = Math.max(startOffset, log.cleaning().cleanedTo()) < compactedEnd;
        long bytes = 0;
        try (LogScrub scrub = new LogScrub(log, digesting)) {
            LogScrub.Step step;
            do {
                step = scrub.step(STEP_BYTES);
                bytes += step.bytes();
                if (step.damage() != null) {
                    damage.add(step.damage());
                }
            } while (!step.atEnd()
                    && damage.size() < DAMAGE_MAX
                    && !Thread.currentThread().isInterrupted());
            return new LogVerdict(startOffset, step.nextOffset(), bytes, digest.hex(), damage, compactedEnd, cleaning);
        }
    }
}
