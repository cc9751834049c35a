package io.gq.broker.letters;

import com.google.protobuf.ByteString;
import io.gq.core.BrokerException;
import io.gq.core.queue.Letter;
import io.gq.core.queue.LetterId;
import io.gq.core.queue.LetterScan;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.service.QueueService;
import io.gq.partition.leader.queue.LetterList;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads one step of a {@link LetterScan}: at most one page of the ledger and one read of letters. Changes nothing. Blocks; used once. */
final class ScanStep {

    /** A step ends once it holds this much. With one more letter of an ordinary size, a response stays within gRPC's default 4 MB. */
    private static final int HELD_BYTES = 1 << 20;

    /** Bounds the time spent on highly compressed letters. */
    private static final int DECODED_BYTES = 64 << 20;

    private static final int SHOWN_BYTES_MAX = 16 << 20;
    /** A response holds each header as several objects. */
    private static final int SHOWN_HEADERS_MAX = 10_000;

    private static final ByteBuffer COMPLETE = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final LetterSource source;
    private final LetterList ledger;
    private final LetterTopicReader topic;
    private final LetterScan scan;
    private final String cause;

    private final List<LetterId> matches = new ArrayList<>();
    private final List<LetterId> gone = new ArrayList<>();
    private final List<Letter> shown = new ArrayList<>();
    private final Map<LetterId, ByteBuffer> redriven = new LinkedHashMap<>();
    private final Map<LetterId, BrokerException> failures = new LinkedHashMap<>();
    private final Set<String> jobIds = new TreeSet<>();
    private long heldBytes;
    private long decodedBytes;

    ScanStep(LetterSource source, LetterList ledger, LetterTopicReader topic, LetterScan scan) {
        this.source = source;
        this.ledger = ledger;
        this.topic = topic;
        this.scan = scan;
        this.cause = scan.cause().toLowerCase(Locale.ROOT);
    }

    /** Returns the cursor of the next step. */
    ByteBuffer run() {
        LetterCursor cursor = scan.cursor().hasRemaining() ? LetterCursor.decode(scan.cursor()) : start();
        return cursor == null ? COMPLETE : advance(cursor);
    }

    List<LetterId> matches() {
        return matches;
    }

    /** The letters that the ledger lists, but that were deleted or redriven by a client. */
    List<LetterId> gone() {
        return gone;
    }

    /** The batches that return the matches to their queue. */
    Map<LetterId, ByteBuffer> redriven() {
        return redriven;
    }

    LetterScan.Page page(int resolved, ByteBuffer next) {
        return new LetterScan.Page(matches.size(), resolved, shown, jobIds, failures, next);
    }

    /** Returns null if there is nothing to scan. */
    private @Nullable LetterCursor start() {
        LetterTopic.Info info = topic.find().orElse(null);
        if (info == null || ledger.list(null, 1).isEmpty()) {
            return null;
        }
        int partition = info.partitionFor(source);
        long end = topic.read(info.id(), partition, List.of()).getHighWatermark();
        return new LetterCursor(new LetterId(info.id(), partition, end), null);
    }

    private ByteBuffer advance(LetterCursor cursor) {
        List<LetterId> candidates = candidates(cursor, filtered() ? QueueService.PAGE_MAX : scan.max());
        if (candidates.isEmpty() || topic.deleted(cursor.end().topic())) {
            return COMPLETE;
        }
        List<LetterId> page = LetterCursor.firstPartition(candidates).stream()
                .filter(cursor::covers)
                .toList();
        LetterId last = page.isEmpty() ? LetterCursor.endOfPartition(candidates.get(0)) : examine(page);
        return candidates(new LetterCursor(cursor.end(), last), 1).isEmpty() ? COMPLETE : cursor.continueAfter(last);
    }

    private List<LetterId> candidates(LetterCursor cursor, int max) {
        LetterId after = cursor.after();
        if (scan.ids().isEmpty()) {
            return ledger.list(after, max);
        }
        Comparator<LetterId> order =
                Comparator.comparingInt(LetterId::partition).thenComparingLong(LetterId::offset);
        return scan.ids().stream()
                .filter(id -> id.partition() >= 0 && id.offset() >= 0)
                .map(id -> new LetterId(cursor.end().topic(), id.partition(), id.offset()))
                .filter(id -> after == null || order.compare(id, after) > 0)
                .sorted(order)
                .filter(ledger::isDead)
                .limit(max)
                .toList();
    }

    /** Returns the last letter that it examined. */
    private LetterId examine(List<LetterId> page) {
        LetterId last = page.get(0);
        List<ByteString> batches = topic.read(
                        last.topic(),
                        last.partition(),
                        page.stream().map(LetterId::offset).toList())
                .getBatchesList();
        RedriveNotes notes = RedriveNotes.ifAvailable(topic, last);
        for (int i = 0; i < batches.size() && !full(); i++) {
            last = page.get(i);
            LetterId id = last;
            ByteString batch = batches.get(i);
            if (notes.contains(id.offset())) {
                gone.add(id);
            } else {
                DecodeGate.run(() -> examine(id, batch));
            }
        }
        return last;
    }

    private void examine(LetterId id, ByteString batch) {
        LetterFormat.Decoded decoded = LetterFormat.decode(id, batch);
        if (decoded == null || !source.owns(decoded.letter())) {
            gone.add(id);
            return;
        }
        decodedBytes += bytes(decoded.letter().record());
        if (selects(decoded.letter())) {
            take(decoded);
        }
    }

    private boolean full() {
        return matches.size() >= scan.max() || heldBytes >= HELD_BYTES || decodedBytes >= DECODED_BYTES;
    }

    private boolean filtered() {
        return !scan.jobIds().isEmpty() || scan.key() != null || !cause.isEmpty();
    }

    private boolean selects(Letter letter) {
        return (scan.jobIds().isEmpty()
                        || (!letter.jobId().isEmpty() && scan.jobIds().contains(letter.jobId())))
                && (scan.key() == null || scan.key().equals(letter.record().key()))
                && (cause.isEmpty() || letter.cause().toLowerCase(Locale.ROOT).contains(cause));
    }

    private void take(LetterFormat.Decoded decoded) {
        Letter letter = decoded.letter();
        matches.add(letter.id());
        switch (scan.action()) {
            case LIST, SHOW -> show(letter);
            case REDRIVE -> prepareRedrive(decoded);
            case COUNT, DISCARD -> {}
        }
        if (!scan.jobIds().isEmpty() && !failures.containsKey(letter.id())) {
            jobIds.add(letter.jobId());
        }
    }

    private void prepareRedrive(LetterFormat.Decoded decoded) {
        try {
            ByteBuffer batch = LetterFormat.redriven(decoded, topic.name());
            heldBytes += batch.remaining();
            redriven.put(decoded.letter().id(), batch);
        } catch (BrokerException e) {
            failures.put(decoded.letter().id(), e);
        }
    }

    private void show(Letter letter) {
        Record record = letter.record();
        if (scan.action() == LetterScan.Action.LIST) {
            record = new Record(
                    record.offset(), record.timestampMs(), prefix(record.key(), SHOWN_BYTES_MAX), null, List.of());
        }
        boolean truncated = bytes(record) > SHOWN_BYTES_MAX || record.headers().size() > SHOWN_HEADERS_MAX;
        if (truncated) {
            record = new Record(
                    record.offset(),
                    record.timestampMs(),
                    prefix(record.key(), HELD_BYTES),
                    prefix(record.value(), HELD_BYTES),
                    List.of());
        }
        heldBytes += bytes(record)
                + 3L
                        * (letter.cause().length()
                                + letter.history().length()
                                + letter.jobId().length());
        shown.add(letter.withSource(source.queue(), source.topic()).withRecord(record, truncated));
    }

    private static @Nullable ByteBuffer prefix(@Nullable ByteBuffer bytes, int max) {
        return bytes == null ? null : LetterFormat.copy(bytes, max);
    }

    private static long bytes(Record record) {
        return RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
    }
}
