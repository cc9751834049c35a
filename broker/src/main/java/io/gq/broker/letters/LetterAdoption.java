package io.gq.broker.letters;

import com.google.protobuf.ByteString;
import io.gq.core.TopicId;
import io.gq.core.queue.LetterId;
import io.gq.core.service.QueueService;
import io.gq.partition.leader.queue.LetterLedger;
import io.gq.proto.v1.ReadLettersResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** Enters the letters written at feature level 2 into the ledger, by scanning the dead-letter topic. A new leader starts over. Not thread-safe. */
final class LetterAdoption {

    private final LetterSource source;
    private final LetterLedger ledger;
    private final LetterTopic topic;
    private final Blocking blocking;
    private int partition;
    private long offset;
    private long endOffset = -1;

    LetterAdoption(LetterSource source, LetterLedger ledger, LetterTopic topic, Blocking blocking) {
        this.source = source;
        this.ledger = ledger;
        this.topic = topic;
        this.blocking = blocking;
    }

    /** Scans one page, and returns whether there is more. */
    boolean step() {
        LetterTopic.Info info = topic.find().orElse(null);
        // Letters went to the source's number modulo the partition count of that time, so never to a higher partition.
        if (info == null || partition >= info.partitions() || partition > source.partition()) {
            blocking.await(ledger.adopted());
            return false;
        }
        if (endOffset < 0) {
            ReadLettersResponse bounds = topic.read(info.id(), partition, List.of());
            offset = bounds.getLogStartOffset();
            endOffset = bounds.getHighWatermark();
        }
        if (offset < endOffset) {
            offset += adoptPage(info.id());
        } else {
            partition++;
            endOffset = -1;
        }
        return true;
    }

    private int adoptPage(TopicId id) {
        List<Long> offsets = LongStream.range(offset, endOffset)
                .limit(QueueService.PAGE_MAX)
                .boxed()
                .toList();
        List<ByteString> batches = topic.read(id, partition, offsets).getBatchesList();
        RedriveNotes redriven = new RedriveNotes(topic.redriveNotes(), id, partition);
        Map<LetterId, Long> found = new LinkedHashMap<>();
        for (int i = 0; i < batches.size(); i++) {
            LetterId letter = new LetterId(id, partition, offsets.get(i));
            LetterFormat.Decoded decoded =
                    redriven.contains(letter.offset()) ? null : LetterFormat.decode(letter, batches.get(i));
            if (decoded != null && source.owns(decoded.letter())) {
                found.put(letter, decoded.letter().record().offset());
            }
        }
        if (!found.isEmpty()) {
            blocking.await(ledger.adopt(found));
        }
        return batches.size();
    }
}
