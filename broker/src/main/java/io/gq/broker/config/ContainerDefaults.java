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
            fill(
                    given,
                    new ListenerKey(listener.name(), "bind").key(),
                    "0.0.0.0:" + listener.bind().port());
        }
        Map.copyOf(given)
                .forEach((key, value) -> ListenerKey.parse(key)
                        .filter(bind -> bind.field().equals("bind") && wildcard(value.text()))
                        .ifPresent(bind -> fill(
                                given,
                                new ListenerKey(bind.listener(), "advertised").key(),
                                host + ":" + HostPort.parse(value.text()).port())));
    }

    /** An empty value counts as unset. */
    private static void fill(Map<String, RawValue> given, String key, String value) {
        given.merge(
                key, new RawValue(value, ORIGIN), (set, fallback) -> set.text().isEmpty() ? fallback : set);
    }

    private static boolean wildcard(String address) {
        try {
            return HostPort.parse(address).wildcard();
        } catch (IllegalArgumentException e) {
            return false; // Options reports the invalid address with its origin
        }
    }
}
