package io.gq.client.internal;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Builds the failure causes and results that brokers store. */
public final class Causes {

    private static final String GAP = " ... ";
    private static final int DEPTH_MAX = 32;

    private Causes() {}

    /** Returns a failure followed by its causes. The depth is bounded because causes can form a cycle. */
    public static List<Throwable> chain(Throwable failure) {
        try {
            return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                    .limit(DEPTH_MAX)
                    .toList();
        } catch (RuntimeException | Error e) {
            return List.of(failure); // its own getCause has thrown
        }
    }

    /** Describes a failure together with its root cause, or by its class if its own methods throw. */
    public static String of(Throwable failure) {
        try {
            List<Throwable> chain = chain(failure);
            String text = failure.toString();
            String root = chain.get(chain.size() - 1).toString();
            return text.contains(root) ? text : text + "; caused by " + root;
        } catch (RuntimeException | Error e) {
            return failure.getClass().getName();
        }
    }

    /** Shortens a text by cutting out its middle: the start names the kind of failure, and the end usually explains it. */
    public static String abbreviate(String text, int max) {
        if (text.length() <= max) {
            return text;
        }
        String head = truncate(text, max / 5) + GAP;
        int from = text.length() - (max - head.length());
        return head + text.substring(Character.isLowSurrogate(text.charAt(from)) ? from + 1 : from);
    }

    /** Returns false if the text has an unpaired surrogate, which encoding it as UTF-8 would replace with a question mark. */
    public static boolean isWellFormed(String text) {
        int index = 0;
        while (index < text.length()) {
            int point = text.codePointAt(index);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                return false;
            }
            index += Character.charCount(point);
        }
        return true;
    }

    /** Keeps the start of a text without splitting a character. */
    public static String truncate(String text, int max) {
        return text.length() <= max
                ? text
                : text.substring(0, Character.isLowSurrogate(text.charAt(max)) ? max - 1 : max);
    }
}
