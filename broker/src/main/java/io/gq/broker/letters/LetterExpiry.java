package io.gq.broker.letters;

import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.queue.LetterId;
import io.gq.core.service.QueueService;
import io.gq.partition.leader.queue.LetterLedger;
import java.util.List;

/** Removes letters from the ledger once retention has removed their content, and detaches those of a topic that does not exist. */
record LetterExpiry(LetterLedger ledger, LetterTopic topic, Features features, Blocking blocking) {

    /** Expires one page, and returns whether there may be more. */
    boolean step() {
        List<LetterId> page = ledger.list(null, QueueService.PAGE_MAX);
        while (!page.isEmpty()) {
            List<LetterId> letters = LetterCursor.firstPartition(page);
            if (topic.deleted(page.get(0).topic())) {
                blocking.await(
                        features.has(Feature.DETACHED_LETTERS) ? ledger.detach(letters) : ledger.expired(letters));
                return true;
            }
            List<LetterId> gone = gone(letters);
            if (!gone.isEmpty()) {
                blocking.await(ledger.expired(gone));
                return true;
            }
            page = ledger.list(LetterCursor.endOfPartition(page.get(0)), QueueService.PAGE_MAX);
        }
        return false;
    }

    private List<LetterId> gone(List<LetterId> letters) {
        LetterId first = letters.get(0);
        long logStart = topic.read(first.topic(), first.partition(), List.of()).getLogStartOffset();
        RedriveNotes redriven = RedriveNotes.ifAvailable(topic, first);
        return letters.stream()
                .filter(id -> id.offset() < logStart || redriven.contains(id.offset()))
                .toList();
    }
}
