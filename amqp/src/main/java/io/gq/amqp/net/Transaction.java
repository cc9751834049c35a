package io.gq.amqp.net;

import io.gq.amqp.service.Delivery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Holds a channel's publishes and settlements until it commits. A commit is not atomic. Used in the connection's strand. */
final class Transaction {

    private record Settlement(List<Consuming.Unacknowledged> messages, Delivery.Outcome outcome) {}

    private final Intake intake;
    private final Publishing publishing;
    private final Consuming consuming;
    private final Deque<Publishing.Prepared> publishes = new ArrayDeque<>();
    private final List<Settlement> settlements = new ArrayList<>();

    Transaction(Intake intake, Publishing publishing, Consuming consuming) {
        this.intake = intake;
        this.publishing = publishing;
        this.consuming = consuming;
    }

    void add(Publishing.Prepared message) {
        intake.hold(message.heapBytes());
        publishes.add(message);
    }

    void add(List<Consuming.Unacknowledged> messages, Delivery.Outcome outcome) {
        if (!messages.isEmpty()) {
            settlements.add(new Settlement(messages, outcome));
        }
    }

    /** The first half of a commit. */
    void publish() {
        while (!publishes.isEmpty()) {
            Publishing.Prepared message = publishes.remove();
            intake.unhold(message.heapBytes());
            publishing.publish(message);
        }
    }

    /** The second half. It follows once the messages are stored, so that a failure duplicates work instead of losing it. */
    void settle() {
        settlements.forEach(settlement -> consuming.settle(settlement.messages(), settlement.outcome()));
        settlements.clear();
    }

    /** The settled messages become unacknowledged again. */
    void rollBack() {
        publishes.forEach(message -> intake.unhold(message.heapBytes()));
        publishes.clear();
        settlements.forEach(settlement -> consuming.restore(settlement.messages()));
        settlements.clear();
    }
}
