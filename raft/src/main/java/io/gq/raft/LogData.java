package io.gq.raft;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.ratis.statemachine.StateMachine.DataApi;

/** What lies beside the log of a group: nothing, where its machine has no payload. */
class LogData implements DataApi {

    private final LongConsumer beforeTruncate;

    /** @param beforeTruncate called under the log's lock, before its file is touched; what it throws leaves the file as it is */
    LogData(LongConsumer beforeTruncate) {
        this.beforeTruncate = beforeTruncate;
    }

    /** Payloads written so far. */
    long writes() {
        return 0;
    }

    /** As {@link io.gq.core.replication.PayloadStore#syncJournaled}. */
    void syncJournaled() throws IOException {}

    /** @param index the first to drop: in Ratis 3.3.0 inclusive, whatever its documentation says */
    @Override
    public CompletableFuture<Void> truncate(long index) {
        beforeTruncate.accept(index);
        return CompletableFuture.completedFuture(null);
    }
}
