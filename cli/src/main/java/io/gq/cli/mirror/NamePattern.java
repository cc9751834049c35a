package io.gq.cli.mirror;

import io.gq.cli.support.UsageException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Selects topics or groups by regular expressions, separated by commas. Each must match the whole name. */
final class NamePattern implements Predicate<String> {

    /** A comma that is not part of a repetition such as {@code {1,3}}. */
    private static final Pattern SEPARATOR = Pattern.compile(",(?![0-9]*\\})");

    private final List<Pattern> patterns = new ArrayList<>();

    /** An empty text selects nothing. */
    NamePattern(String option, String text) {
        for (String part : SEPARATOR.split(text, -1)) {
            try {
                if (!part.isBlank()) {
                    patterns.add(Pattern.compile(part.strip()));
                }
            } catch (PatternSyntaxException e) {
                throw new UsageException(option + ": '" + part
                        + "' (expected: a regular expression, such as 'orders.*', or '.*' for all)");
            }
        }
    }

    /** Returns the expressions that match none of these names. */
    List<String> unmatched(Collection<String> names) {
        return patterns.stream()
                .filter(pattern -> names.stream().noneMatch(pattern.asMatchPredicate()))
                .map(Pattern::pattern)
                .toList();
    }

    @Override
    public boolean test(String name) {
        return patterns.stream().anyMatch(pattern -> pattern.matcher(name).matches());
    }
}
