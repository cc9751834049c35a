package io.gq.partition.leader.queue;

import io.gq.core.queue.LetterId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of a {@link LetterLedger} that a scan reads. */
public interface LetterList {

    /** Returns the letters that are still dead, ordered by topic id, partition and offset. */
    List<LetterId> list(@Nullable LetterId after, int max);

    boolean isDead(LetterId letter);
}
