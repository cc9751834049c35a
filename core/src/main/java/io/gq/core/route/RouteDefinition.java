package io.gq.core.route;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Where a route copies records. The constructor checks the limits and names, but does not parse the conditions.
 *
 * @param allMatches whether every matching rule applies, or only the first
 * @param defaultTarget receives the records that match no rule; empty if they are not copied
 * @param deadLetterTopic receives the records that a target can never accept; empty until the broker has chosen the default
 */
public record RouteDefinition(List<Rule> rules, boolean allMatches, String defaultTarget, String deadLetterTopic) {
    public static final int RULES_MAX = 100;
    public static final int TARGETS_MAX = 32;
    /** For all conditions together. */
    public static final int CONDITION_CHARS_MAX = 8_000;

    public record Rule(String condition, String target) {}

    /** @throws BrokerException INVALID_ROUTE or INVALID_TOPIC */
    public RouteDefinition {
        rules = List.copyOf(rules);
        Set<String> targets = targets(rules, defaultTarget);
        if (targets.isEmpty()) {
            throw invalid("A route needs at least one rule or a default target.");
        }
        atMost("rules", rules.size(), RULES_MAX);
        atMost("targets", targets.size(), TARGETS_MAX);
        atMost(
                "characters in conditions",
                rules.stream().mapToLong(rule -> rule.condition().length()).sum(),
                CONDITION_CHARS_MAX);
        targets.forEach(TopicName::check);
        if (!deadLetterTopic.isEmpty() && targets.contains(TopicName.check(deadLetterTopic))) {
            throw invalid(
                    "Topic '" + deadLetterTopic + "' cannot be both a target and the dead-letter topic of a route.");
        }
    }

    /** Returns the distinct targets in the order of the rules, without the dead-letter topic. */
    public Set<String> targets() {
        return targets(rules, defaultTarget);
    }

    /** Returns every topic that the route writes to: the targets and the dead-letter topic. */
    public Set<String> destinations() {
        Set<String> all = targets(rules, defaultTarget);
        if (!deadLetterTopic.isEmpty()) {
            all.add(deadLetterTopic);
        }
        return all;
    }

    /** Returns this definition, with the given dead-letter topic if it names none. */
    public RouteDefinition orDeadLetterTopic(String topic) {
        return deadLetterTopic.isEmpty() ? new RouteDefinition(rules, allMatches, defaultTarget, topic) : this;
    }

    private static Set<String> targets(List<Rule> rules, String defaultTarget) {
        Set<String> targets = new LinkedHashSet<>();
        rules.forEach(rule -> targets.add(rule.target()));
        if (!defaultTarget.isEmpty()) {
            targets.add(defaultTarget);
        }
        return targets;
    }

    private static void atMost(String name, long value, int max) {
        if (value > max) {
            throw invalid(name + ": " + value + " (expected: <= " + max + ")");
        }
    }

    private static BrokerException invalid(String message) {
        return new BrokerException(ErrorCode.INVALID_ROUTE, message);
    }
}
