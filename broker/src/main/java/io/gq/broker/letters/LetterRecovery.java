package io.gq.broker.letters;

import com.google.protobuf.ByteString;
import io.gq.core.TopicId;
import io.gq.core.queue.LetterId;
import io.gq.core.record.Record;
import io.gq.core.service.QueueService;
import io.gq.partition.leader.queue.LetterLedger;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.state.queue.DetachedLetter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Attaches detached letters to a restored dead-letter topic, and forgets them if none appears. A restore keeps offsets but not the topic's
 * id, and the name may have belonged to other topics, so each letter is recognized by its content. Each leader makes one pass for each
 * restored topic. Thread-safe.
 */
final class LetterRecovery {

    static final Duration DETACHED_MAX = DetachedLetter.KEPT;

    private record Candidate(LetterId detached, int contentHash) {}

    private final LetterSource source;
    private final PartitionView log;
    private final LetterLedger ledger;
    private final LetterTopic topic;
    private final LetterExpiry expiry;
    private final Blocking blocking;
    private final FifoRunner runner;

    private volatile @Nullable TopicId finished;
    private @Nullable TopicId started;
    private @Nullable LetterId examinedTo;
    private @Nullable LetterId sweptTo;

    LetterRecovery(
            LetterSource source,
            PartitionView log,
            LetterLedger ledger,
            LetterTopic topic,
            LetterExpiry expiry,
            Blocking blocking) {
        this.source = source;
        this.log = log;
        this.ledger = ledger;
        this.topic = topic;
        this.expiry = expiry;
        this.blocking = blocking;
        this.runner = new FifoRunner(blocking.waits());
    }

    /** Whether a restored topic may have letters that the queue does not list yet. Does not block. */
    boolean due() {
        return unexamined().isPresent();
    }

    private Optional<LetterTopic.Info> unexamined() {
        return topic.find().filter(info -> info.restored() && !info.id().equals(finished));
    }

    /** Examines one page, and returns whether there is more. */
    boolean step() {
        return runner.run(this::examinePage);
    }

    private boolean examinePage() {
        LetterTopic.Info restored = unexamined().orElse(null);
        if (restored == null) {
            return false;
        }
        if (!restored.id().equals(started)) {
            // After a quick restore, the letters of the deleted topic are not detached yet.
            if (expiry.step()) {
                return true;
            }
            started = restored.id();
            examinedTo = null;
        }
        List<DetachedLetter> page = ledger.detached(examinedTo, QueueService.PAGE_MAX);
        if (page.isEmpty()) {
            finished = restored.id();
            return false;
        }
        LetterId first = page.get(0).id();
        examinedTo = first.partition() < restored.partitions()
                ? attach(page, restored.id())
                : LetterCursor.endOfPartition(first);
        return true;
    }

    /** Returns the last letter that it examined. */
    private LetterId attach(List<DetachedLetter> page, TopicId restored) {
        List<LetterId> ids = LetterCursor.firstPartition(
                page.stream().map(DetachedLetter::id).toList());
        int partition = ids.get(0).partition();
        List<ByteString> batches = topic.read(
                        restored, partition, ids.stream().map(LetterId::offset).toList())
                .getBatchesList();
        SortedMap<Long, Candidate> byRecord = new TreeMap<>();
        for (int i = 0; i < batches.size(); i++) {
            LetterFormat.Decoded found = LetterFormat.decode(ids.get(i), batches.get(i));
            long offset = page.get(i).recordOffset();
            if (found != null
                    && source.owns(found.letter())
                    && found.letter().record().offset() == offset) {
                byRecord.put(
                        offset,
                        new Candidate(ids.get(i), contentHash(found.letter().record())));
            }
        }
        LetterEncoder originals = new LetterEncoder(source, log);
        List<LetterId> matching = new ArrayList<>();
        byRecord.forEach((offset, candidate) -> {
            Record original = originals.record(offset);
            if (original == null || contentHash(original) == candidate.contentHash()) {
                matching.add(candidate.detached());
            }
        });
        blocking.await(ledger.attach(matching, restored));
        return ids.get(batches.size() - 1);
    }

    /** Leaves out the timestamp, which the dead-letter topic may have replaced. */
    private static int contentHash(Record record) {
        return Objects.hash(
                record.key(),
                record.value(),
                record.headers().stream()
                        .mapToInt(header -> Objects.hash(header.key(), header.value()))
                        .sum());
    }

    /** Forgets the old detached letters of one page, and returns whether there is more. */
    boolean sweep() {
        return runner.run(this::sweepPage);
    }

    private boolean sweepPage() {
        List<DetachedLetter> page = ledger.detached(sweptTo, QueueService.PAGE_MAX);
        blocking.await(ledger.forgetOlderThan(DETACHED_MAX, page));
        sweptTo = page.isEmpty() ? null : page.get(page.size() - 1).id();
        return !page.isEmpty();
    }
}
