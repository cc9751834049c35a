package io.gq.core.activity;

/**
 * Sums of what a queue's workers did, from which rates and means follow.
 *
 * @param dead the records that died
 * @param started the records whose first attempt started, after waiting {@code waitedMs} in total
 * @param completed the records whose last attempt is known to have taken {@code workedMs} in total
 */
public record QueueWork(double dead, double started, double waitedMs, double completed, double workedMs) {

    public static final QueueWork NONE = new QueueWork(0, 0, 0, 0, 0);

    public QueueWork plus(QueueWork other) {
        return other.equals(NONE)
                ? this
                : new QueueWork(
                        dead + other.dead,
                        started + other.started,
                        waitedMs + other.waitedMs,
                        completed + other.completed,
                        workedMs + other.workedMs);
    }

    /** Returns the growth per second. The times start again with each leader's term, so they are omitted if one has fallen. */
    public QueueWork perSecondSince(QueueWork earlier, double seconds) {
        boolean continues = started >= earlier.started
                && waitedMs >= earlier.waitedMs
                && completed >= earlier.completed
                && workedMs >= earlier.workedMs;
        QueueWork from = continues ? earlier : this;
        return new QueueWork(
                Math.max(0, dead - earlier.dead) / seconds,
                (started - from.started) / seconds,
                (waitedMs - from.waitedMs) / seconds,
                (completed - from.completed) / seconds,
                (workedMs - from.workedMs) / seconds);
    }
}
