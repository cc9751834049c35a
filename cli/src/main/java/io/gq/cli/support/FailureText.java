package io.gq.cli.support;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Presents the cause of a failed attempt, which may be a stack trace or a program's output. */
public final class FailureText {

    private static final Pattern EXIT_CODE = Pattern.compile("exit code \\d+: ");
    private static final String TRACEBACK = "Traceback (most recent call last):";
    private static final int SUMMARY_MAX = 120;

    private FailureText() {}

    /** Returns the line that names the error, shortened for a table. The console's {@code errorLine} follows the same rules. */
    public static String summary(String cause) {
        Matcher exit = EXIT_CODE.matcher(cause);
        String prefix = exit.lookingAt() ? exit.group() : "";
        List<String> lines = cause.substring(prefix.length())
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
        if (lines.isEmpty()) {
            return prefix;
        }
        String first = lines.get(0);
        String line = prefix.isEmpty() && !first.equals(TRACEBACK)
                ? first
                : afterTraceback(lines).or(() -> beforeFrames(lines)).orElse(lines.get(lines.size() - 1));
        return shortened(prefix + line.strip(), SUMMARY_MAX);
    }

    /** Python names the error after its frames. */
    private static Optional<String> afterTraceback(List<String> lines) {
        int start = lines.lastIndexOf(TRACEBACK);
        return start < 0
                ? Optional.empty()
                : lines.stream()
                        .skip(start + 1L)
                        .filter(line -> !indented(line))
                        .findFirst();
    }

    /** Java and JavaScript name it before them. */
    private static Optional<String> beforeFrames(List<String> lines) {
        return IntStream.range(1, lines.size())
                .filter(i -> !indented(lines.get(i - 1)) && lines.get(i).matches("\\s+at .*"))
                .mapToObj(i -> lines.get(i - 1))
                .findFirst();
    }

    private static boolean indented(String line) {
        return Character.isWhitespace(line.charAt(0));
    }

    /** Replaces the tabs and carriage returns of a stack trace, which would otherwise be shown as escapes. */
    public static String readable(String cause) {
        return cause.replace("\r\n", "\n").replace("\t", "    ");
    }

    /** Keeps the start of a text without splitting a character. */
    public static String shortened(String text, int max) {
        return text.length() <= max
                ? text
                : text.substring(0, Character.isLowSurrogate(text.charAt(max)) ? max - 1 : max) + "...";
    }
}
