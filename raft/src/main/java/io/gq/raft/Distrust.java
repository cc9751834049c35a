package io.gq.raft;

/**
 * Why a replica may not vote with what its disk holds.
 *
 * @param damaged what is here is not what was written: once the replica was dismissed it is set aside, for a person to look at. Else it is
 *     deleted then
 * @param reason in words, on one line
 */
public record Distrust(boolean damaged, String reason) {

    /** What was acknowledged before it was synced may be gone. */
    public static final Distrust UNSYNCED = new Distrust(
            false, "the machine of this replica went down before all of its acknowledged records were synced");

    /** It knows less than this replica once acknowledged, and may have voted otherwise since. */
    public static final Distrust OLDER_COPY = new Distrust(false, "its data directory is an older copy");

    /** It may hold records that the recovered group lacks, so it is quarantined. */
    public static final Distrust ABANDONED =
            new Distrust(true, "it was abandoned when an operator recovered the group from another replica");

    public Distrust {
        reason = reason.replace('\n', ' ').strip();
        if (reason.isEmpty()) {
            throw new IllegalArgumentException("reason: empty (expected: why the replica is not trusted)");
        }
    }

    /** Something that was written here is missing, or reads otherwise. */
    public static Distrust damaged(String what) {
        return new Distrust(true, "its files are damaged: " + what);
    }
}
