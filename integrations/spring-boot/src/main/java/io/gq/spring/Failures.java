package io.gq.spring;

import io.gq.core.queue.Settlement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes an exception as the cause of a failed attempt: {@code Type: message}, and a stack trace that fits the broker's limit. */
final class Failures {

    /** Causes can form a cycle. */
    private static final int DEPTH_MAX = 100;

    /** Six headings of 600 characters fit the limit. */
    private static final int EXCEPTIONS_MAX = 6;

    private static final int HEADING_MAX = 600;
    private static final int FRAMES_MAX = 64;
    private static final Pattern PLUMBING = Pattern.compile(
            "^(jdk\\.internal\\.reflect|java\\.lang\\.reflect|jdk\\.proxy\\d+|org\\.springframework\\.aop)\\.|\\$\\$SpringCGLIB");

    private Failures() {}

    /** Returns a failure followed by its causes. */
    static List<Throwable> chain(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(DEPTH_MAX)
                .distinct()
                .toList();
    }

    /** Keeps the outermost exception and the innermost ones, and as many frames of each as fit. */
    static String describe(List<Throwable> chain) {
        List<Throwable> shown = new ArrayList<>(chain);
        if (shown.size() > EXCEPTIONS_MAX) {
            shown.subList(1, shown.size() - EXCEPTIONS_MAX + 1).clear();
        }
        for (int frames = FRAMES_MAX; ; frames -= 2) {
            String text = format(shown, frames);
            if (text.length() <= Settlement.CAUSE_MAX || frames == 0) {
                return text;
            }
        }
    }

    /** Omits the middle of a trace, because its top shows where the failure arose and its bottom the handler's line. */
    private static String format(List<Throwable> chain, int framesMax) {
        List<String> lines = new ArrayList<>();
        for (Throwable failure : chain) {
            lines.add((lines.isEmpty() ? "" : "Caused by: ") + heading(failure));
            List<String> frames = frames(failure);
            int omitted = frames.size() - framesMax;
            if (omitted <= 0) {
                lines.addAll(frames);
            } else {
                lines.addAll(frames.subList(0, framesMax / 2));
                lines.add("\t... " + omitted + " more");
                lines.addAll(frames.subList(frames.size() - framesMax / 2, frames.size()));
            }
        }
        return String.join("\n", lines);
    }

    private static String heading(Throwable failure) {
        Class<?> type = failure.getClass();
        String name = type.isAnonymousClass() ? type.getName() : type.getSimpleName();
        String text = failure.getMessage() == null ? name : name + ": " + failure.getMessage();
        if (text.length() > HEADING_MAX) {
            int end = Character.isLowSurrogate(text.charAt(HEADING_MAX)) ? HEADING_MAX - 1 : HEADING_MAX;
            text = text.substring(0, end) + "...";
        }
        return text.replaceAll("\\s*\\R\\s*", " ");
    }

    /** Leaves out the worker, reflection and proxies, which are the same for every job. */
    private static List<String> frames(Throwable failure) {
        return Arrays.stream(failure.getStackTrace())
                .takeWhile(frame -> !frame.getClassName().equals(HandlerMethod.class.getName()))
                .filter(frame -> !PLUMBING.matcher(frame.getClassName()).find())
                .map(frame -> "\tat " + frame)
                .toList();
    }
}
