package io.gq.controller.topic;

import io.gq.core.ByteSize;
import io.gq.core.Durations;
import io.gq.core.service.TopicService;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The values a setting takes: how they are written, and which are allowed. */
sealed interface SettingValues {

    /**
     * The one spelling of the value that is stored.
     *
     * @throws IllegalArgumentException where the text is not an allowed value
     */
    String canonical(String text);

    /** What is allowed, for messages and documentation. */
    String expected();

    /** ms, bytes or empty. */
    String unit();

    /** A whole number of milliseconds, or of days (7d), hours, minutes or seconds; -1 stands for "no limit" where allowed. */
    record Millis(long min, long max, boolean unlimited) implements SettingValues {

        @Override
        public String canonical(String text) {
            String value = text.trim();
            if (unlimited && value.equals("-1")) {
                return "-1";
            }
            long millis = Durations.parse(value.matches("\\d+") ? value + "ms" : value)
                    .toMillis();
            return Numbers.within(min, max, Math.min(millis, TopicService.DURATION_MS_MAX));
        }

        @Override
        public String expected() {
            return (unlimited ? "-1 or " : "") + min + " to " + max + " ms, or with a unit ms, s, m, h or d";
        }

        @Override
        public String unit() {
            return "ms";
        }
    }

    /** A whole number of bytes, or of KB, MB, GB or TB; -1 stands for "no limit" where allowed. */
    record Bytes(long min, long max, boolean unlimited) implements SettingValues {

        @Override
        public String canonical(String text) {
            return unlimited && text.trim().equals("-1")
                    ? "-1"
                    : Numbers.within(min, max, ByteSize.parse(text).bytes());
        }

        @Override
        public String expected() {
            return (unlimited ? "-1 or " : "") + min + " to " + max + " bytes, or with a unit KB, MB, GB or TB";
        }

        @Override
        public String unit() {
            return "bytes";
        }
    }

    /** One of a few words. */
    record OneOf(List<String> words) implements SettingValues {

        @Override
        public String canonical(String text) {
            String word = text.trim().toLowerCase(Locale.ROOT);
            if (!words.contains(word)) {
                throw new IllegalArgumentException(text);
            }
            return word;
        }

        @Override
        public String expected() {
            return words.size() == 1 ? words.get(0) + ", the only value so far" : "one of " + String.join(", ", words);
        }

        @Override
        public String unit() {
            return "";
        }
    }

    /** One or more of a few words, separated by commas, or the word for none of them. */
    record SomeOf(List<String> words, String none) implements SettingValues {

        @Override
        public String canonical(String text) {
            if (text.trim().equalsIgnoreCase(none)) {
                return none;
            }
            OneOf word = new OneOf(words);
            List<String> given =
                    Arrays.stream(text.split(",", -1)).map(word::canonical).toList();
            return String.join(",", words.stream().filter(given::contains).toList());
        }

        @Override
        public String expected() {
            return "one or more of " + String.join(", ", words) + ", separated by commas, or " + none;
        }

        @Override
        public String unit() {
            return "";
        }
    }

    /** A decimal number from 0 to 1. */
    record Ratio() implements SettingValues {

        @Override
        public String canonical(String text) {
            double ratio = new BigDecimal(text.trim()).doubleValue();
            if (ratio < 0 || ratio > 1) {
                throw new IllegalArgumentException(text);
            }
            return Double.toString(ratio);
        }

        @Override
        public String expected() {
            return "0 to 1";
        }

        @Override
        public String unit() {
            return "";
        }
    }

    /** Shared by the numbers. */
    final class Numbers {
        private Numbers() {}

        static String within(long min, long max, long value) {
            if (value < min || value > max) {
                throw new IllegalArgumentException(Long.toString(value));
            }
            return Long.toString(value);
        }
    }
}
