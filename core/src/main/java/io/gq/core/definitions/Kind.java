package io.gq.core.definitions;

import java.util.Locale;

/** The kinds of definition. */
public enum Kind {
    TOPIC,
    QUEUE,
    ROUTE,
    SCHEDULE,
    ACL,
    EXCHANGE,
    BINDING;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Identifies a definition in messages, such as {@code topic orders}. */
    public String label(String name) {
        return label() + " " + name;
    }
}
