package io.gq.client.half;

/** Looks up the outcome of a local transaction whose half message was not decided in time. */
@FunctionalInterface
public interface TransactionChecker {

    /**
     * Answers a check. The message may come from any producer of the group, and <b>its local transaction may still be
     * running</b>. Finding no trace of it is therefore no reason for {@link Decision#ROLLBACK}: first make its commit
     * impossible, or return {@link Decision#UNKNOWN}.
     *
     * <p>A producer calls this from one thread. A message can be checked repeatedly, also by two producers at once.
     *
     * @throws Exception which is logged and counts as {@link Decision#UNKNOWN}
     */
    Decision check(HalfMessage message) throws Exception;
}
