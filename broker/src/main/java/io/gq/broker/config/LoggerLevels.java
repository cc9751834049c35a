package io.gq.broker.config;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The levels of individual loggers, written as {@code name=level,name=level}. */
public record LoggerLevels(Map<String, LoggingConfig.Level> byName) {

    static final String EXPECTED = "a list of LOGGER=LEVEL, such as io.gq.raft=debug";
    private static final Pattern ITEM = Pattern.compile("([\\w$][\\w$.]{0,199})\\s*=\\s*(\\w+)");

    public LoggerLevels {
        byName = Map.copyOf(byName);
    }

    static LoggerLevels parse(String text) {
        Map<String, LoggingConfig.Level> levels = new HashMap<>();
        for (String item : text.split(",", -1)) {
            Matcher parts = ITEM.matcher(item.trim());
            if (parts.matches() && !parts.group(1).equalsIgnoreCase("root")) {
                levels.put(
                        parts.group(1),
                        LoggingConfig.Level.valueOf(parts.group(2).toUpperCase(Locale.ROOT)));
            } else if (!item.isBlank()) {
                throw new IllegalArgumentException(item);
            }
        }
        return new LoggerLevels(levels);
    }

    @Override
    public String toString() {
        return byName.entrySet().stream().map(Object::toString).sorted().collect(Collectors.joining(","));
    }
}
