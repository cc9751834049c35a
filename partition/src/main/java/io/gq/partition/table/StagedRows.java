package io.gq.partition.table;

import io.gq.core.store.StateStore;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes the rows of an incoming snapshot to the area of the state store that is not in use. */
final class StagedRows {

    private final StateStore store;
    private final StoredRows target;
    private byte[] lastKey = Keys.START;

    StagedRows(StateStore store, StoredRows target) {
        this.store = store;
        this.target = target;
    }

    boolean isEmpty() {
        return lastKey.length == 0;
    }

    /** Commits each frame: a store that recovers from another partition's failure would silently lose rows that were only written. */
    void add(ByteBuffer body) throws IOException {
        StateStore.Batch batch = store.batch(target.group());
        if (isEmpty()) {
            target.clear(batch);
        }
        while (body.hasRemaining()) {
            Row row = RowFrames.decode(body);
            if (!Keys.below(lastKey, row.key()) || !Keys.below(row.key(), Keys.END)) {
                throw new IOException("The rows of the snapshot are out of order.");
            }
            batch.put(target.key(row.key()), row.value());
            lastKey = row.key();
        }
        store.commit(batch);
    }
}
