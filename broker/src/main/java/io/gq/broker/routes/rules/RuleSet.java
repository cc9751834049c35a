package io.gq.broker.routes.rules;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.Record;
import io.gq.core.route.RouteDefinition;
import io.gq.partition.leader.route.RouteMatcher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The compiled rules of a route. Thread-safe. */
public final class RuleSet implements RouteMatcher {
    private final List<Rule> rules = new ArrayList<>();
    private final boolean allMatches;
    private final List<String> fallback;
    private final JsonFields json;

    private record Rule(Condition condition, String target) {}

    /** @throws BrokerException INVALID_ROUTE, with the rule and column of the first mistake */
    public RuleSet(RouteDefinition definition) {
        Set<String> pointers = new HashSet<>();
        for (RouteDefinition.Rule rule : definition.rules()) {
            try {
                rules.add(new Rule(ConditionParser.parse(rule.condition(), pointers), rule.target()));
            } catch (IllegalArgumentException e) {
                throw new BrokerException(
                        ErrorCode.INVALID_ROUTE, "rule " + (rules.size() + 1) + ", " + e.getMessage(), e);
            }
        }
        allMatches = definition.allMatches();
        fallback = definition.defaultTarget().isEmpty() ? List.of() : List.of(definition.defaultTarget());
        json = new JsonFields(pointers);
    }

    @Override
    public Match match(Record record) {
        RecordFields fields = new RecordFields(record, json);
        List<String> targets = new ArrayList<>(1);
        for (Rule rule : rules) {
            if (!targets.contains(rule.target()) && rule.condition().evaluate(fields) == Condition.Truth.TRUE) {
                targets.add(rule.target());
                if (!allMatches) {
                    break;
                }
            }
        }
        return new Match(targets.isEmpty() ? fallback : targets, fields.unparsable());
    }
}
