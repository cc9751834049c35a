package io.gq.broker.config;

import java.util.Map;

/** The defaults of the container image. They fill in only what the file, the environment and the flags leave unset. */
final class ContainerDefaults {

    /** The image's entry point sets this variable to the container's host name. */
    static final String HOST_VARIABLE = "GQ_CONTAINER_HOST";

    private static final String ORIGIN = "container default";

    private ContainerDefaults() {}

    static void fill(Map<String, RawValue> given, Map<String, String> environment) {
        String host = environment.getOrDefault(HOST_VARIABLE, "");
        if (host.isEmpty()) {
            return;
        }
        given.putIfAbsent("data_dir", new RawValue("/var/lib/gq", ORIGIN));
        for (Listener listener : BrokerConfig.defaults().listeners()) {
            String prefix = "listeners." + listener.name() + ".";
            String bind =
                    fill(given, prefix + "bind", "0.0.0.0:" + listener.bind().port());
            if (wildcard(bind)) {
                fill(
                        given,
                        prefix + "advertised",
                        host + ":" + HostPort.parse(bind).port());
            }
        }
    }

    /** Returns the value in force. An empty value counts as unset. */
    private static String fill(Map<String, RawValue> given, String key, String value) {
        return given.merge(
                        key,
                        new RawValue(value, ORIGIN),
                        (set, fallback) -> set.text().isEmpty() ? fallback : set)
                .text();
    }

    private static boolean wildcard(String address) {
        try {
            return HostPort.parse(address).wildcard();
        } catch (IllegalArgumentException e) {
            return false; // Options reports the invalid address with its origin
        }
    }
}
