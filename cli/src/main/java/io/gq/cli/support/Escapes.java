package io.gq.cli.support;

import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Characters that cannot be typed, or must not reach a terminal, written with a backslash. */
public final class Escapes {

    private static final Pattern ESCAPE = Pattern.compile("\\\\(.?)", Pattern.DOTALL);

    private Escapes() {}

    /**
     * The text with {@code \n \t \r \0 \\} replaced by what they stand for.
     *
     * @param unknown what any other character after a backslash stands for, given that character (empty at the end); it may throw
     */
    public static String read(String text, UnaryOperator<String> unknown) {
        return ESCAPE.matcher(text).replaceAll(found -> {
            String key = found.group(1);
            String character = switch (key) {
                case "n" -> "\n";
                case "t" -> "\t";
                case "r" -> "\r";
                case "0" -> "\0";
                case "\\" -> "\\";
                default -> unknown.apply(key);
            };
            return Matcher.quoteReplacement(character);
        });
    }

    /**
     * Shows control characters instead of letting a terminal obey them: names and records hold what others wrote. LF stays. The same
     * text where it is JSON.
     */
    public static String shown(String text) {
        if (text.chars().noneMatch(Escapes::obeyed)) {
            return text;
        }
        StringBuilder shown = new StringBuilder();
        text.chars().forEach(c -> {
            if (obeyed(c)) {
                shown.append(String.format(Locale.ROOT, "\\u%04x", c));
            } else {
                shown.append((char) c);
            }
        });
        return shown.toString();
    }

    private static boolean obeyed(int c) {
        return Character.isISOControl(c) && c != '\n';
    }
}
