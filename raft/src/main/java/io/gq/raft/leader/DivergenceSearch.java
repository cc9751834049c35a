package io.gq.raft.leader;

/**
 * Finds the place where a follower's log parts from ours, by halves: a leader that was cut off may hold a thousand entries that nobody committed. It is
 * asked without entries, and gets them from the exact place on: for those it has already it would forget which members came after them.
 */
final class DivergenceSearch {

    private long agreed;
    private long best;
    private long place;

    /**
     * @param agreed where it can surely go on
     * @param best where it might at best; asked first, for most followers only lack the end
     */
    DivergenceSearch(long agreed, long best) {
        this.agreed = agreed;
        this.best = best;
        this.place = best;
    }

    /** Where it is to be asked next, or where it goes on. */
    long place() {
        return place;
    }

    boolean isOver() {
        return agreed >= best;
    }

    /** It has what comes before the place. */
    void accepted() {
        agreed = place;
        place = middle();
    }

    /**
     * It has not.
     *
     * @param told where it might go on
     */
    void refused(long told) {
        best = Math.min(told, place - 1);
        place = middle();
    }

    private long middle() {
        return isOver() ? agreed : agreed + (best - agreed + 1) / 2;
    }
}
