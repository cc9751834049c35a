package io.gq.broker.letters;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.queue.LetterId;
import io.gq.core.record.DecodeGate;
import io.gq.core.service.QueueService;
import io.gq.partition.leader.queue.DeadLetter;
import io.gq.partition.leader.queue.LetterLedger;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.tier.NotLocalException;
import io.gq.partition.tier.RemoteReadException;
import io.gq.proto.v1.AppendBatchResponse;
import io.gq.proto.v1.LetterBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Copies dead records to the dead-letter topic in passes over the ledger. A letter that fails is left for the next pass. Thread-safe. */
final class LetterCopier {

    /** The limit for a peer call; a larger letter is sent alone. */
    private static final int CALL_BYTES = 1 << 20;

    private final LetterSource source;
    private final PartitionView log;
    private final LetterLedger ledger;
    private final LetterTopic topic;
    private final LongConsumer onCopied;
    private final Blocking blocking;

    /** A scan gets its turn during a long pass. */
    private final FifoRunner runner;

    private long nextOffset;
    private @Nullable BrokerException passFailure;

    LetterCopier(
            LetterSource source,
            PartitionView log,
            LetterLedger ledger,
            LetterTopic topic,
            LongConsumer onCopied,
            Blocking blocking) {
        this.source = source;
        this.log = log;
        this.ledger = ledger;
        this.topic = topic;
        this.onCopied = onCopied;
        this.blocking = blocking;
        this.runner = new FifoRunner(blocking.waits());
    }

    /**
     * Copies one page, and returns whether the pass continues.
     *
     * @throws BrokerException if either partition is unavailable, or at the end of a pass in which a letter failed
     */
    boolean step() {
        return runner.run(this::copyPage);
    }

    private boolean copyPage() {
        // A queue that reads uncommitted records can reject one whose transaction may still abort.
        long stableEnd = log.lastStableOffset();
        List<DeadLetter> page = ledger.uncopied(nextOffset, QueueService.PAGE_MAX).stream()
                .takeWhile(dead -> dead.offset() < stableEnd)
                .toList();
        if (!page.isEmpty()) {
            blocking.await(ledger.resumed());
            nextOffset = copy(page);
            if (page.size() == QueueService.PAGE_MAX
                    || nextOffset <= page.get(page.size() - 1).offset()) {
                return true;
            }
        }
        nextOffset = 0;
        BrokerException failure = passFailure;
        passFailure = null;
        if (failure != null) {
            throw failure;
        }
        return false;
    }

    /** Builds the letters of one call, and returns the offset at which to continue. Offsets without a record count as copied. */
    private long encode(
            List<DeadLetter> page,
            List<Long> offsets,
            List<LetterBatch> letters,
            Map<Long, Optional<LetterId>> copied) {
        LetterEncoder encoder = new LetterEncoder(source, log);
        long next = nextOffset;
        int bytes = 0;
        for (DeadLetter dead : page) {
            LetterBatch letter;
            try {
                letter = encoder.encode(dead, ledger.recordCopy(dead.offset()));
            } catch (NotLocalException e) {
                if (next == nextOffset) {
                    throw e;
                }
                break;
            } catch (RemoteReadException e) {
                passFailure = e;
                next = dead.offset() + 1;
                continue;
            }
            if (letter == null) {
                copied.put(dead.offset(), Optional.empty());
            } else {
                bytes += letter.getSerializedSize();
                if (bytes > CALL_BYTES && !letters.isEmpty()) {
                    break;
                }
                offsets.add(dead.offset());
                letters.add(letter);
            }
            next = dead.offset() + 1;
        }
        return next;
    }

    /** Copies as much of the page as fits into one call, and returns the offset at which to continue. */
    private long copy(List<DeadLetter> page) {
        Map<Long, Optional<LetterId>> copied = new TreeMap<>();
        List<Long> offsets = new ArrayList<>();
        List<LetterBatch> letters = new ArrayList<>();
        long next = DecodeGate.call(() -> encode(page, offsets, letters, copied));
        int attempted = letters.isEmpty() ? 0 : append(offsets, letters, copied);
        if (!copied.isEmpty()) {
            blocking.await(ledger.copied(copied));
            onCopied.accept(copied.values().stream().filter(Optional::isPresent).count());
        } else if (attempted > 1 && passFailure != null && passFailure.code().retriable()) {
            throw passFailure; // the target rejects everything, so the rest of the pass would fail too
        }
        return attempted < offsets.size() ? offsets.get(attempted) : next;
    }

    private int append(List<Long> offsets, List<LetterBatch> letters, Map<Long, Optional<LetterId>> copied) {
        LetterTopic.Info target = topic.findOrCreate();
        int partition = target.partitionFor(source);
        List<AppendBatchResponse> results = topic.append(target.id(), partition, letters);
        for (int i = 0; i < results.size(); i++) {
            AppendBatchResponse result = results.get(i);
            if (result.hasError()) {
                BrokerException error = ErrorMapping.fromProto(result.getError());
                passFailure = new BrokerException(
                        error.code(),
                        "The record at offset " + offsets.get(i) + " was not copied: " + error.getMessage());
            } else {
                copied.put(offsets.get(i), Optional.of(new LetterId(target.id(), partition, result.getBaseOffset())));
            }
        }
        return results.size();
    }
}
