package io.gq.broker.letters;

import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.Record;
import io.gq.partition.leader.queue.DeadLetter;
import java.util.concurrent.CompletableFuture;

/** Receives the dead records of a queue that keeps none in its dead-letter topic. Thread-safe. */
public interface LetterSink {

    /** Does not block. The record is offered again unless the result completes normally. */
    CompletableFuture<Void> accept(String queue, QueuePolicy policy, Record record, DeadLetter dead);
}
