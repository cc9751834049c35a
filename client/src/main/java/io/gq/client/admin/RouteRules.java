package io.gq.client.admin;

import java.util.List;
import java.util.stream.Stream;

/**
 * Where a route copies records. Immutable; start with {@link #firstMatch()} or {@link #allMatches()}. The broker validates the rules.
 *
 * @param everyMatch whether every matching rule applies, or only the first
 * @param defaultTarget receives the records that match no rule; empty if they are not copied
 * @param deadLetterTopic receives the records that a target can never accept; if empty, a new route uses its name followed by
 *     {@code -dead}, and an altered route keeps its topic
 */
public record RouteRules(List<Rule> rules, boolean everyMatch, String defaultTarget, String deadLetterTopic) {
    /** @param condition such as {@code header:type = order and json:/amount >= 100} */
    public record Rule(String condition, String target) {}

    public RouteRules {
        rules = List.copyOf(rules);
    }

    /** Returns no rules yet. A record will go to the target of the first rule that matches. */
    public static RouteRules firstMatch() {
        return new RouteRules(List.of(), false, "", "");
    }

    /** Returns no rules yet. A record will go once to each target of the rules that match. */
    public static RouteRules allMatches() {
        return new RouteRules(List.of(), true, "", "");
    }

    /** Returns a copy with one more rule at the end. */
    public RouteRules when(String condition, String target) {
        return new RouteRules(
                Stream.concat(rules.stream(), Stream.of(new Rule(condition, target)))
                        .toList(),
                everyMatch,
                defaultTarget,
                deadLetterTopic);
    }

    /** Returns a copy with a default target. */
    public RouteRules otherwise(String target) {
        return new RouteRules(rules, everyMatch, target, deadLetterTopic);
    }

    /** Returns a copy with a dead-letter topic, which the broker creates if it is missing. */
    public RouteRules deadLettersTo(String topic) {
        return new RouteRules(rules, everyMatch, defaultTarget, topic);
    }

    /** Returns the distinct targets in the order of the rules, without the dead-letter topic. */
    public List<String> targets() {
        return Stream.concat(rules.stream().map(Rule::target), Stream.of(defaultTarget))
                .filter(target -> !target.isEmpty())
                .distinct()
                .toList();
    }
}
