package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.GroupId;
import io.gq.core.replication.LogPosition;
import java.util.Optional;
import java.util.Set;

/**
 * Groups of which this disk may lack entries that it acknowledged: they were not synced when the machine went down, they are damaged, or
 * for whatever other reason is given. Such a replica must not vote with what it still holds: it is dismissed by the others, opened empty,
 * and admitted again. Until then its files stay as they are, and so does the mark, whatever happens to the process. Where a majority is
 * distrusted nobody can dismiss anybody; then an operator's word makes a replica trusted again, with what it still holds whole.
 */
public interface GroupTrust {

    /** As {@link #addAll(Distrust)}, since the machine went down before everything was synced. */
    default Set<GroupId> addAll() {
        return addAll(Distrust.UNSYNCED);
    }

    /**
     * Distrusts every group made here before; one that is distrusted already keeps its reason. Durable when it returns. To be called before
     * any group is opened.
     *
     * @return all groups that are distrusted now
     */
    Set<GroupId> addAll(Distrust why);

    /** Distrusts one group, which is fenced or not open. Durable when it returns. One that is deleted, or about to be, stays so. */
    void add(GroupId group, Distrust why);

    /** Why the group is distrusted; empty where it is not. */
    Optional<Distrust> why(GroupId group);

    /**
     * What a distrusted group holds whole, including what only the write-ahead log has. Discards nothing.
     *
     * @throws BrokerException INVALID_REQUEST where it is not distrusted, REPLICA_DAMAGED where it holds nothing of use, STORAGE_ERROR
     *     where it cannot be read, NOT_READY where it takes seconds to close
     */
    DistrustedHolding holding(GroupId group, PayloadExamination payloads);

    /**
     * Trusts a group again, with what it holds whole; the rest is cut off its log. To be called only where the entries that may be
     * missing are given up. Durable when it returns; the group may then be opened. After a failure it may be called again.
     *
     * @param expected the last entry it holds
     * @throws BrokerException as {@link #holding}; also INVALID_REQUEST where it holds something else
     */
    DistrustedHolding trust(GroupId group, LogPosition expected, PayloadExamination payloads);

    /** The groups that wait to be opened as new members. Reads the disk for each of them. */
    Set<GroupId> groups();
}
