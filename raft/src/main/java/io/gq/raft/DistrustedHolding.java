package io.gq.raft;

import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import java.util.List;

/**
 * What a distrusted replica holds whole.
 *
 * @param last its last entry, or its checkpoint where the log goes no further; before it nothing is missing
 * @param term its stored term
 * @param startOffset of the first record
 * @param endOffset the offset after the last record
 * @param voters in the configuration that would be in force here
 * @param previousVoters the old half of that configuration if it is joint
 */
public record DistrustedHolding(
        LogPosition last,
        long term,
        long startOffset,
        long endOffset,
        List<PeerId> voters,
        List<PeerId> previousVoters) {

    public DistrustedHolding {
        voters = List.copyOf(voters);
        previousVoters = List.copyOf(previousVoters);
    }
}
