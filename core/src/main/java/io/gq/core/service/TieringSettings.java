package io.gq.core.service;

import java.util.Map;
import java.util.Set;

/** The names of the topic settings for tiered storage. Brokers before 0.4.0 reject them, whatever their values. */
public final class TieringSettings {

    public static final String TIERED = "tiered";
    public static final String LOCAL_RETENTION_MS = "local_retention_ms";
    public static final String LOCAL_RETENTION_BYTES = "local_retention_bytes";

    /** These have no effect unless the topic is tiered. */
    public static final Set<String> LOCAL_RETENTION = Set.of(LOCAL_RETENTION_MS, LOCAL_RETENTION_BYTES);

    public static final Set<String> ALL = Set.of(TIERED, LOCAL_RETENTION_MS, LOCAL_RETENTION_BYTES);

    private TieringSettings() {}

    public static boolean isTiered(Map<String, String> settings) {
        return Boolean.parseBoolean(settings.getOrDefault(TIERED, "").strip());
    }
}
