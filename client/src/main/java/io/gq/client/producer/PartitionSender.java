package io.gq.client.producer;

import com.google.protobuf.UnsafeByteOperations;
import io.gq.client.GqException;
import io.gq.client.internal.Backoff;
import io.gq.client.internal.Errors;
import io.gq.client.internal.TopicView;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.ProduceRequest;
import io.gq.proto.v1.ProduceResponse;
import java.util.List;
import java.util.Set;

/**
 * Sends the batches of one partition, in order, several at a time, and again where that is needed. Runs on the sender's loop only.
 *
 * <p>What must hold:
 * <ul>
 *   <li>Under one identity, batches are numbered without a gap in the order of the queue, and a batch keeps its number. So a broker
 *       appends each once and none before the one in front of it, however often and wherever they are sent.
 *   <li>From the oldest unanswered batch to the newest sent one there are never more than the window, which is not more than a
 *       partition remembers. Where a batch was cut, those pushed out of the window wait.
 *   <li>A batch is numbered anew only when it is certain that it is not and will not be appended: every send of it was refused, or
 *       the batch in front of it is certainly missing. One whose outcome is open keeps its number until it is answered or fails as
 *       {@link ErrorCode#OUTCOME_UNKNOWN}; what was not sent yet then goes out under a new identity, once nothing is in flight.
 *   <li>No batch is sent after its deadline.
 * </ul>
 */
final class PartitionSender {

    private static final int CORRUPT_TRIES = 3;

    private final PartitionQueue queue;
    private final TopicPartition tp;
    private final SenderHost host;
    private final ProducerConfig config;
    private final long requestTimeoutNanos;
    private final int window;

    private final InFlight inFlight = new InFlight();
    private final Failures failures;

    private final SequenceNumbers numbers = new SequenceNumbers();
    private final SendTarget target;
    private final SendTimer timer;
    private final Throttling throttling = new Throttling();
    private boolean advancing;
    private boolean advanceAgain;

    PartitionSender(
            PartitionQueue queue, SenderHost host, ProducerConfig config, long requestTimeoutNanos, Backoff backoff) {
        this.queue = queue;
        this.tp = queue.topicPartition();
        this.host = host;
        this.config = config;
        this.requestTimeoutNanos = requestTimeoutNanos;
        this.window = config.idempotent() ? config.inFlightMax() : 1;
        this.failures = new Failures(tp, host);
        this.target = new SendTarget(tp, host, failures, backoff);
        this.timer = new SendTimer(queue, inFlight, host, requestTimeoutNanos, this::advance);
    }

    /** Does whatever can be done now. Called back on the way, it does it once more. */
    void advance() {
        if (advancing) {
            advanceAgain = true;
            return;
        }
        advancing = true;
        try {
            do {
                advanceAgain = false;
                step(host.nowNanos());
            } while (advanceAgain);
        } finally {
            advancing = false;
        }
    }

    private void step(long now) {
        expire(now);
        checkSilence(now);
        trim();
        if (now - target.notBeforeNanos() >= 0) {
            send(now);
        }
        timer.set(now, target.notBeforeNanos(), !numbers.isRenewing() && inFlight.span() < window);
    }

    void metadataChanged() {
        if (!inFlight.isEmpty() || target.isTroubled()) {
            target.metadataChanged();
            advance();
        }
    }

    void identified(ProducerIdentity fresh) {
        numbers.identified(fresh);
        advance();
    }

    /** Nothing may be in flight. */
    void forgetIdentity() {
        numbers.renew();
        trim();
    }

    void notIdentified(GqException reason) {
        if (reason.code() == ErrorCode.UNAUTHORIZED || reason.code() == ErrorCode.UNAUTHENTICATED) {
            abort(reason);
        }
        target.trouble(reason);
        advance();
    }

    /** The link to the node could not be opened, or broke. */
    void unreachable(int unreachableNode, GqException reason) {
        if (reason.code() == ErrorCode.UNAUTHENTICATED) {
            host.fatal(reason);
            return;
        }
        if (unreachableNode == target.node()) {
            target.leaderTrouble(reason);
        }
        advance();
    }

    /** The stream broke before this send was answered. */
    void unanswered(BrokerLink.Attempt attempt, GqException reason) {
        ProducerBatch batch = attempt.batch();
        if (!batch.done && attempt.numbering() == batch.numbering) {
            batch.outstanding--;
            openOutcome(attempt, reason);
            if (reason.code() == ErrorCode.UNAUTHENTICATED) {
                host.fatal(reason);
                return;
            }
            advance();
        }
    }

    void answered(BrokerLink.Attempt attempt, ProduceResponse answer) {
        ProducerBatch batch = attempt.batch();
        if (batch.done) {
            return;
        }
        if (!answer.hasError()) {
            acknowledged(batch, answer);
        } else if (attempt.numbering() == batch.numbering) {
            batch.outstanding--;
            refused(attempt, answer.getError());
        }
        advance();
    }

    /** Fails everything; the producer goes away. */
    void abort(GqException reason) {
        for (ProducerBatch batch : inFlight.unanswered()) {
            if (!batch.done) {
                fail(batch, batch.mayBeAppended() ? failures.unknown(batch, reason.getMessage()) : reason);
            }
        }
        inFlight.clear();
        numbers.renew();
        queue.removeExpired(0, true).forEach(batch -> fail(batch, reason));
    }

    private void acknowledged(ProducerBatch batch, ProduceResponse answer) {
        batch.done = true;
        batch.known = answer.getKnownReported() ? Set.copyOf(answer.getKnownRecordsList()) : null;
        host.acknowledged(batch, answer.getBaseOffset(), answer.getLogAppendTimeMs());
        target.wentWell();
    }

    private void refused(BrokerLink.Attempt attempt, Error error) {
        ProducerBatch batch = attempt.batch();
        GqException reason = Errors.fromWire(error);
        if (error.hasLeader()) {
            host.leaderHint(tp, error.getLeader());
        }
        if (reason.outcomeUnknown()) {
            openOutcome(attempt, reason);
        } else if (attempt.generation() == target.generation()) { // else it is on its way again already
            switch (reason.code()) {
                case OUT_OF_ORDER_SEQUENCE, UNKNOWN_PRODUCER_ID -> outOfSequence(attempt, reason);
                case PRODUCER_FENCED -> host.fatal(reason);
                case MESSAGE_TOO_LARGE -> tooLarge(attempt, reason);
                default -> {
                    if (worthAnotherTry(batch, reason)) {
                        target.again(attempt.generation(), reason);
                    } else {
                        refusedForGood(batch, reason);
                    }
                }
            }
        }
    }

    /** What does not exist may exist in a moment, or metadata will say that it never will. */
    private static boolean worthAnotherTry(ProducerBatch batch, GqException reason) {
        return reason.retriable()
                || (reason.code().kind() == ErrorCode.Kind.NOT_FOUND
                        && reason.code() != ErrorCode.UNKNOWN_TRANSACTIONAL_ID)
                || (reason.code() == ErrorCode.CORRUPT_BATCH && batch.sends < CORRUPT_TRIES);
    }

    /** A send of which nobody knows what became. */
    private void openOutcome(BrokerLink.Attempt attempt, GqException reason) {
        ProducerBatch batch = attempt.batch();
        batch.lost = true;
        if (config.idempotent()) {
            target.again(attempt.generation(), reason);
        } else {
            inFlight.remove(batch);
            fail(batch, failures.unknown(batch, reason.getMessage()));
        }
    }

    private void outOfSequence(BrokerLink.Attempt attempt, GqException reason) {
        ProducerBatch batch = attempt.batch();
        if (inFlight.first() != batch) {
            target.again(attempt.generation(), reason); // the one in front is missing: both go again
        } else if (!batch.mayBeAppended()) {
            putBack(inFlight.takeFrom(batch));
            target.trouble(reason);
        } else if (numbers.isRenewing()) {
            // the one in front has failed with an open outcome, and so has this one
            inFlight.remove(batch);
            fail(batch, failures.unknown(batch, reason.getMessage()));
        } else {
            target.again(attempt.generation(), reason);
        }
    }

    /** The topic takes less than it did when the batch was made. */
    private void tooLarge(BrokerLink.Attempt attempt, GqException reason) {
        ProducerBatch batch = attempt.batch();
        if (batch.recordsCount() == 1) {
            refusedForGood(batch, reason);
        } else {
            cut(batch);
            target.again(attempt.generation(), reason); // metadata will say how much it takes
        }
    }

    /**
     * Puts two halves in the place of a batch that is not appended, with its numbers. So a send of it that arrives later is refused, or they
     * are; never are both appended.
     */
    private void cut(ProducerBatch batch) {
        List<ProducerBatch> halves = batch.halves();
        numbers.handOn(batch, halves);
        inFlight.replace(batch, halves);
    }

    private static boolean isTooLarge(ProducerBatch batch, TopicView topic) {
        return batch.recordsCount() > 1 && batch.encode().remaining() > topic.messageBytesMax();
    }

    /** The broker will never take this batch. */
    private void refusedForGood(ProducerBatch batch, GqException reason) {
        if (batch.mayBeAppended()) {
            inFlight.remove(batch);
            numbers.renew();
            fail(batch, failures.unknown(batch, reason.getMessage()));
        } else {
            dropCertain(batch, reason);
        }
    }

    /** Fails a batch that is certainly not appended: then neither is any behind it, and they are numbered anew. */
    private void dropCertain(ProducerBatch batch, GqException reason) {
        List<ProducerBatch> behind = inFlight.takeFrom(batch);
        behind.remove(batch);
        putBack(behind);
        fail(batch, reason);
    }

    private void putBack(List<ProducerBatch> batches) {
        batches.forEach(ProducerBatch::forgetSends);
        queue.putBack(batches);
        numbers.renew();
    }

    private void expire(long now) {
        // The batches of a failing partition still expire while the broker throttles other partitions.
        if (target.node() != 0 && !target.isTroubled()) {
            throttling.extendTo(host.link(target.node()).throttling());
        }
        queue.postponeDeadlines(now, throttling);
        for (ProducerBatch batch : inFlight.unanswered()) {
            batch.postponeDeadline(throttling);
            if (!batch.done && now - batch.deadlineNanos >= 0 && inFlight.contains(batch)) {
                if (batch.mayBeAppended()) {
                    inFlight.remove(batch);
                    numbers.renew();
                    fail(batch, failures.lateAndUnknown(batch));
                } else {
                    dropCertain(batch, failures.late(batch));
                }
            }
        }
        queue.removeExpired(now, false).forEach(batch -> fail(batch, failures.late(batch)));
    }

    private void checkSilence(long now) {
        ProducerBatch first = inFlight.first();
        if (first == null || first.outstanding == 0) {
            return;
        }
        boolean currentTarget = first.generation == target.generation();
        if (!currentTarget && config.idempotent()) {
            return; // it is about to be resent; without idempotence only the former leader's response can complete it
        }
        BrokerLink link = host.link(first.sentTo);
        long patience = Math.max(target.patienceNanos(requestTimeoutNanos), link.timeoutNanos(now));
        long silentSince = link.throttling().timeoutStart(first.sentNanos);
        if (now - silentSince < patience) {
            return;
        }
        if (currentTarget) {
            target.wasSilent();
        }
        GqException reason = new GqException(
                ErrorCode.TIMEOUT,
                "broker " + first.sentTo + " did not respond within " + patience / 1_000_000 + " ms");
        if (!link.abandonIfSilentSince(silentSince)) {
            openOutcome(new BrokerLink.Attempt(this, first, first.generation, first.numbering), reason);
        }
    }

    private void trim() {
        inFlight.trim();
        if (inFlight.isEmpty()) {
            numbers.nothingInFlight();
        }
    }

    private void send(long now) {
        if (inFlight.isEmpty() && !queue.hasReady(now)) {
            return;
        }
        TopicView topic = host.view().topics().get(tp.topic());
        if (topic == null && host.view().missing().contains(tp.topic())) {
            abort(new GqException(ErrorCode.UNKNOWN_TOPIC, "Topic '" + tp.topic() + "' does not exist."));
            return;
        }
        if (config.idempotent() && !numbers.isIdentified()) {
            host.requestIdentity(this);
            return;
        }
        if (topic == null || !target.findLeader() || !host.link(target.node()).readyFor(this)) {
            return;
        }
        for (ProducerBatch batch : inFlight.unanswered(window)) {
            if (!batch.done && batch.generation != target.generation()) {
                if (!config.idempotent() && batch.outstanding > 0) {
                    return; // who led before may yet append it
                }
                if (batch.isCertainlyMissing() && isTooLarge(batch, topic)) {
                    cut(batch);
                    advanceAgain = true;
                    return;
                }
                if (!host.link(target.node()).readyFor(this) || !transmit(batch, topic, now)) {
                    return;
                }
            }
            if (target.isTroubled()) {
                return; // one finds out whether it is over
            }
        }
        while (!numbers.isRenewing()
                && inFlight.span() < window
                && host.link(target.node()).readyFor(this)) {
            ProducerBatch batch = queue.poll(now);
            if (batch == null) {
                return;
            }
            if (batch.done) {
                continue;
            }
            if (isTooLarge(batch, topic)) {
                queue.putBack(batch.halves());
                continue;
            }
            numbers.number(batch);
            inFlight.add(batch);
            if (!transmit(batch, topic, now) || target.isTroubled()) {
                return;
            }
        }
    }

    private boolean transmit(ProducerBatch batch, TopicView topic, long now) {
        if (batch.topicId == null) {
            batch.topicId = topic.id();
        } else if (!batch.topicId.equals(topic.id())) {
            refusedForGood(
                    batch,
                    new GqException(
                            ErrorCode.UNKNOWN_TOPIC_ID,
                            "Topic '" + tp.topic() + "' was deleted and recreated while the batch was in flight."));
            return false;
        }
        batch.generation = target.generation();
        batch.outstanding++;
        batch.sends++;
        batch.sentNanos = now;
        batch.sentTo = target.node();
        batch.postponeDeadline(throttling);
        BrokerLink link = host.link(target.node());
        long left = Math.min(batch.deadlineNanos - now, link.timeoutNanos(now) / 4 * 3);
        link.send(
                ProduceRequest.newBuilder()
                        .setTopic(topic.ref())
                        .setPartition(tp.partition())
                        .setTransactionalId(host.transactionalId())
                        .setBatch(UnsafeByteOperations.unsafeWrap(batch.encode()))
                        .setTimeoutMs((int) Math.max(1, left / 1_000_000)),
                new BrokerLink.Attempt(this, batch, target.generation(), batch.numbering));
        return true;
    }

    private void fail(ProducerBatch batch, GqException reason) {
        if (!batch.done) {
            batch.done = true;
            host.failed(batch, reason);
        }
    }
}
