package io.gq.docs.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.config.BrokerConfig;
import io.gq.docs.Words;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the descriptions of the broker settings from the comments in {@code configs/broker.yaml}. */
final class BrokerSettings {

    private static final Pattern KEY = Pattern.compile("( *)(?:- )?([a-z0-9_]+):(.*)");
    private static final String LISTENER = "listeners.NAME.";

    /** A documented key. A key that only opens a section has an empty default. */
    record Setting(String key, String defaultValue, String description) {

        String section() {
            return key.contains(".") ? key.substring(0, key.indexOf('.')) : "";
        }
    }

    private BrokerSettings() {}

    /** {@code BrokerYamlTest} checks that the file's keys and defaults are those of the code. */
    static List<Setting> read() {
        Map<String, Setting> settings = new LinkedHashMap<>();
        List<String> path = new ArrayList<>();
        List<String> comment = new ArrayList<>();
        for (String line : Words.read("configs/broker.yaml").lines().toList()) {
            if (line.strip().startsWith("#")) {
                comment.add(line.strip().substring(1).strip());
                continue;
            }
            Matcher match = KEY.matcher(line);
            if (match.matches()) {
                path.subList(match.group(1).length() / 2, path.size()).clear();
                path.add(line.strip().startsWith("- ") ? "NAME" : match.group(2));
                String key = String.join(".", path);
                // All listeners have the same fields, which are described at the first one.
                settings.putIfAbsent(key, new Setting(key, match.group(3).strip(), String.join(" ", comment)));
            }
            comment.clear();
        }
        settings.remove("listeners.NAME");
        settings.remove(LISTENER + "tls");
        settings.computeIfPresent(LISTENER + "bind", (key, bind) -> new Setting(key, binds(), bind.description()));
        assertThat(settings.values())
                .as("every key in configs/broker.yaml needs a comment directly above it")
                .isNotEmpty()
                .noneMatch(setting -> setting.description().isEmpty());
        return List.copyOf(settings.values());
    }

    private static String binds() {
        return BrokerConfig.defaults().listeners().stream()
                .map(listener -> listener.name() + ": " + listener.bind())
                .collect(Collectors.joining(", "));
    }
}
