package io.gq.client.jobs;

/** The number of acknowledged jobs with each {@link EnqueueResult}. */
public record EnqueueCounts(long added, long known, long unreported) {

    public static final EnqueueCounts NONE = new EnqueueCounts(0, 0, 0);

    public long total() {
        return added + known + unreported;
    }

    /** Returns these counts with one more job. */
    public EnqueueCounts plus(EnqueueResult result) {
        return switch (result) {
            case NEW -> new EnqueueCounts(added + 1, known, unreported);
            case KNOWN -> new EnqueueCounts(added, known + 1, unreported);
            case UNREPORTED -> new EnqueueCounts(added, known, unreported + 1);
        };
    }
}
