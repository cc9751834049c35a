package io.gq.partition.table;

import io.gq.core.route.Route;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The first byte of every key in a partition's {@link Rows}. A released letter keeps its meaning forever. */
public enum RowPrefix {
    ASSIGNMENT('A', Owner.RAFT_GROUP),
    CLEANUP('C', Owner.RAFT_GROUP),
    LEVEL('L', Owner.RAFT_GROUP),
    LOAD('O', Owner.RAFT_GROUP),
    EXTENTS('E', Owner.RAFT_GROUP),
    QUEUE_HEADS('Q', Owner.QUEUES),
    QUEUE_ROWS('q', Owner.QUEUES),
    DELAY_BATCHES('D', Owner.DELAYS),
    DELAYS_BY_ID('w', Owner.DELAYS),
    DELAYS_BY_DUE('d', Owner.DELAYS),
    DELAYS_BY_LOCATION('e', Owner.DELAYS),
    SCHEDULES('n', Owner.DELAYS),
    HALF_MESSAGES('H', Owner.HALF_MESSAGES),
    ID_HEAD('I', Owner.IDS),
    ID_HOLDERS('i', Owner.IDS),
    ID_EXPIRY('x', Owner.IDS),
    SKIPPED_OFFSETS('g', Owner.IDS),
    TRANSACTIONS('T', Owner.TRANSACTIONS),
    ROUTES(Route.ROW_PREFIX, Owner.ROUTES);

    /** The {@link FeatureTable} that reads and writes the rows, unless they describe the Raft group itself. */
    public enum Owner {
        RAFT_GROUP,
        QUEUES,
        DELAYS,
        HALF_MESSAGES,
        IDS,
        TRANSACTIONS,
        ROUTES
    }

    /** The collector throws if two prefixes share a letter. */
    private static final Map<Byte, RowPrefix> BY_LETTER =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(prefix -> prefix.letter, prefix -> prefix));

    private final byte letter;
    private final Owner owner;

    RowPrefix(int letter, Owner owner) {
        this.letter = (byte) letter;
        this.owner = owner;
    }

    /** Returns null if no table of this version reads the row. */
    public static @Nullable RowPrefix of(Row row) {
        return BY_LETTER.get(row.key()[0]);
    }

    public Owner owner() {
        return owner;
    }

    /** Whether a restore loads the rows into another partition. */
    public boolean restored() {
        return owner != Owner.RAFT_GROUP;
    }

    /** Returns this prefix, followed by the given bytes. */
    public byte[] key(int... more) {
        byte[] key = new byte[1 + more.length];
        key[0] = letter;
        for (int i = 0; i < more.length; i++) {
            key[1 + i] = (byte) more[i];
        }
        return key;
    }

    /** Starts a longer key with {@link #key}. */
    public Encoder encoder(int... more) {
        return new Encoder(key(more));
    }
}
