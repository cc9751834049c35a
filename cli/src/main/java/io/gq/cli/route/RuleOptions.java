package io.gq.cli.route;

import io.gq.cli.support.UsageException;
import io.gq.client.admin.RouteRules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that define where a route copies records, and the dry run that tries them. */
final class RuleOptions {
    static final String CONDITIONS =
            "A condition tests key, header:NAME or json:/POINTER with =, !=, <, <=, >, >=, starts-with, in (A, B) or exists."
                    + " Combine tests with and, or, not and parentheses, and quote values that contain spaces or punctuation.";

    private static final String ARROW = "->";
    private static final int SAMPLE_DEFAULT = 20;

    @Option(
            names = "--rule",
            paramLabel = "RULE",
            description = "A rule in the form 'CONDITION -> TOPIC'. Repeat it for more rules; they are tried in order.")
    List<String> rules = new ArrayList<>();

    @Option(names = "--all-matches", description = "Apply every matching rule instead of only the first.")
    boolean allMatches;

    @Option(
            names = "--default",
            paramLabel = "TOPIC",
            description = "Target for records that match no rule. Without it, they are not copied.")
    String defaultTarget = "";

    @Option(
            names = "--dead-letter-topic",
            paramLabel = "TOPIC",
            description =
                    "Topic for records that a target can never accept; created if missing. A new route defaults to ROUTE-dead.")
    String deadLetterTopic = "";

    @Option(
            names = "--dry-run",
            description = "Change nothing, and show where the source's most recent records would go.")
    boolean dryRun;

    @Option(
            names = "--sample",
            paramLabel = "N",
            description = "Number of records for --dry-run, at most 1000. Default: 20.")
    @Nullable
    Integer sample;

    RouteRules rules() {
        if (rules.isEmpty() && defaultTarget.isEmpty()) {
            throw new UsageException("Specify at least one --rule, or --default to copy every record.");
        }
        if (sample != null && !dryRun) {
            throw new UsageException("--sample needs --dry-run.");
        }
        return new RouteRules(
                rules.stream().map(RuleOptions::rule).toList(), allMatches, defaultTarget, deadLetterTopic);
    }

    int sampleSize() {
        return sample == null ? SAMPLE_DEFAULT : sample;
    }

    /** A topic name contains no {@code >}, so the last arrow is the separator even if a value contains one. */
    private static RouteRules.Rule rule(String text) {
        int arrow = text.lastIndexOf(ARROW);
        String target = arrow < 0 ? "" : text.substring(arrow + ARROW.length()).strip();
        if (target.isEmpty()) {
            throw new UsageException("--rule: '" + text
                    + "' (expected: 'CONDITION -> TOPIC' in quotes, such as 'header:type = order -> orders')");
        }
        return new RouteRules.Rule(text.substring(0, arrow).stripTrailing(), target);
    }
}
