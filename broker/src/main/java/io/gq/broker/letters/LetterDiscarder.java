package io.gq.broker.letters;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.queue.LetterId;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.service.QueueService;
import io.gq.partition.leader.queue.DeadLetter;
import io.gq.partition.leader.queue.LetterLedger;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.machine.PartitionView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Takes the place of {@link LetterCopier} in a queue that discards its dead records, and offers them to a sink first. Thread-safe. */
final class LetterDiscarder {

    private static final int PAGE_BYTES = 4 << 20;

    private final LetterSource source;
    private final PartitionView log;
    private final QueueLeader leader;
    private final LetterSink sink;
    private final Blocking blocking;
    private final FifoRunner runner;

    LetterDiscarder(LetterSource source, PartitionView log, QueueLeader leader, LetterSink sink, Blocking blocking) {
        this.source = source;
        this.log = log;
        this.leader = leader;
        this.sink = sink;
        this.blocking = blocking;
        this.runner = new FifoRunner(blocking.waits());
    }

    /**
     * Discards one page, and returns whether there may be another.
     *
     * @throws BrokerException if the sink has failed for a record, after discarding the others
     */
    boolean step() {
        return runner.run(this::discardPage);
    }

    private boolean discardPage() {
        LetterLedger ledger = leader.letters();
        List<DeadLetter> page = ledger.uncopied(0, QueueService.PAGE_MAX);
        if (page.isEmpty()) {
            return false;
        }
        blocking.await(ledger.resumed());
        Map<Long, Optional<LetterId>> discarded = new TreeMap<>();
        BrokerException failure = null;
        for (Map.Entry<Long, CompletableFuture<Void>> offer :
                DecodeGate.call(() -> offer(page)).entrySet()) {
            try {
                blocking.await(offer.getValue());
                discarded.put(offer.getKey(), Optional.empty());
            } catch (BrokerException e) {
                failure = e;
            }
        }
        if (!discarded.isEmpty()) {
            blocking.await(ledger.copied(discarded));
        }
        if (failure != null) {
            throw failure;
        }
        return true;
    }

    /** Reads all before it offers any, because a read can end the step. */
    private Map<Long, CompletableFuture<Void>> offer(List<DeadLetter> page) {
        LetterEncoder reader = new LetterEncoder(source, log);
        List<@Nullable Record> records = new ArrayList<>();
        for (long bytes = 0; records.size() < page.size() && bytes < PAGE_BYTES; ) {
            Record record = reader.record(page.get(records.size()).offset());
            records.add(record);
            bytes += record == null
                    ? 0
                    : RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
        }
        Map<Long, CompletableFuture<Void>> offers = new LinkedHashMap<>();
        for (int i = 0; i < records.size(); i++) {
            Record record = records.get(i);
            offers.put(
                    page.get(i).offset(),
                    record == null
                            ? completedFuture(null)
                            : sink.accept(source.queue(), leader.policy(), record, page.get(i)));
        }
        return offers;
    }
}
