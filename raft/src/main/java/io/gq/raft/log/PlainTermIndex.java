package io.gq.raft.log;

import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** Equal to the result of {@link TermIndex#valueOf}, which interns every position in a process-wide map of weak references. */
public record PlainTermIndex(long term, long index) implements TermIndex {
    @Override
    public long getTerm() {
        return term;
    }

    @Override
    public long getIndex() {
        return index;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TermIndex that && term == that.getTerm() && index == that.getIndex();
    }

    @Override
    public int hashCode() {
        return Long.hashCode(term) ^ Long.hashCode(index);
    }

    @Override
    public String toString() {
        return "(t:" + term + ", i:" + index + ")";
    }
}
