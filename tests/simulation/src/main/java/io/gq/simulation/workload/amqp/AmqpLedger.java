package io.gq.simulation.workload.amqp;

import static io.gq.simulation.workload.client.Checks.require;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What AMQP's clients have sent to one queue and received from it. A message's body is {@code CONNECTION:NUMBER}. */
final class AmqpLedger {

    private final String queue;
    private final Set<String> sent = new HashSet<>();
    private final Set<String> confirmed = new TreeSet<>();
    private final Set<String> unflagged = new HashSet<>();
    private final Set<String> acknowledged = new HashSet<>();

    AmqpLedger(String queue) {
        this.queue = queue;
    }

    String queue() {
        return queue;
    }

    void sent(String body) {
        sent.add(body);
    }

    void confirmed(String body) {
        confirmed.add(body);
    }

    /** The first delivery can be delayed behind a later one, so the rule is that only one lacks the flag. */
    void delivered(String body, boolean redelivered) {
        require(sent.contains(body), "%s delivered %s, which nobody sent to it.", queue, body);
        require(redelivered || unflagged.add(body), "%s repeats %s without the flag redelivered.", queue, body);
    }

    void acknowledged(String body) {
        acknowledged.add(body);
    }

    /** Returns the confirmed messages that no client has acknowledged here, or in the queue that gets the rejected ones. */
    List<String> owed(AmqpLedger deadLetters) {
        return confirmed.stream()
                .filter(body -> !acknowledged.contains(body) && !deadLetters.acknowledged.contains(body))
                .toList();
    }

    /** Requires every confirmed message in the queue's topic, and those of a connection once and in order. */
    void checkStored(List<String> bodies) {
        Map<String, Long> last = new HashMap<>();
        for (String body : bodies) {
            String[] parts = body.split(":", 2);
            Long earlier = last.put(parts[0], Long.valueOf(parts[1]));
            require(
                    earlier == null || earlier < Long.parseLong(parts[1]),
                    "%s stores %s after number %s.",
                    queue,
                    body,
                    earlier);
        }
        Set<String> stored = new HashSet<>(bodies);
        confirmed.forEach(body -> require(stored.contains(body), "%s lacks the confirmed message %s.", queue, body));
    }
}
